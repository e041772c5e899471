# The examples in the help. Each line goes to the first command of erwik that it calls. A command with subcommands, and
# without a line of its own, shows those of its first three. The scripts in testdata/examples run all of them.

erwik serve --data wiki
erwik serve --data second --name e2 --join e1.example:8000 --token-file token.txt
erwik serve --data notes-wiki --folder notes --backup-dir backups

erwik page get Guides/Install
erwik page get Guides/Install --rev 9f3c2ab
erwik page put Guides/Install -m "add arm64" < Install.md
erwik page log Guides/Install
erwik page ls Guides/
erwik page diff Guides/Install
erwik page blame Guides/Install
erwik page revert Guides/Install 9f3c2ab
erwik page mv Drafts/Offer Sales/Offer
erwik page rm Sales/Offer -m "outdated"
erwik page restore Sales/Offer
erwik page undo --by agent --since 2h --dry-run

erwik file put img/net.png net.png -m "the new network"
erwik file get img/net.png -o copy.png
erwik file ls img/
erwik file mv img/net.png img/network.png
erwik file rm img/network.png
erwik file log img/network.png --follow
erwik file restore img/network.png
erwik file allow-large --data wiki

erwik search flat tyre
erwik search '"flat tyre" in:Guides by:ann'
erwik task ls --for ann

erwik import notes --into Team -m "my notes"
erwik import wiki.bundle --data wiki --dry-run
erwik export copy --prune
erwik export everything --data wiki

erwik folder restore --data wiki
erwik folder confirm --data wiki
erwik folder adopt notes --data wiki

erwik conflicts
erwik conflicts accept --dry-run

erwik erase text --data wiki --reason "leaked password" --yes < password.txt
erwik erase page Staff/Pay --data wiki --reason "personal data" --yes
erwik erase ls --data wiki
erwik erase revision Guides/Install 9f3c2ab --data wiki --yes
erwik erase file scans/passport.jpg --data wiki --yes
erwik erase deleted --data wiki --yes --plan 7c1e09b4a2f35d6e8b90c4d1
erwik erase confirm --data wiki
erwik erase cancel 5d41402abc4b --data wiki --yes

erwik settings --data wiki
erwik settings --line-breaks --data wiki
erwik mail test ann@example.org --data wiki
erwik webhook add https://chat.example/hook --format slack --data wiki
erwik webhook ls --data wiki
erwik webhook test 5d41402a --data wiki
erwik webhook refused 5d41402a --data wiki
erwik webhook resend 5d41402a --data wiki
erwik webhook rm 5d41402a --data wiki
erwik mcp --node https://wiki.example

erwik login https://wiki.example
erwik logout https://wiki.example

erwik user invite bob --role editor --data wiki
erwik user ls --data wiki
erwik user token ann --label laptop --ttl 720h --spend 100 --data wiki
erwik user add deploy --role editor --data wiki
erwik user set bob --role admin --email bob@example.org --data wiki
erwik user passwd ann --password-file password.txt --data wiki
erwik user invitations --data wiki
erwik user logins ann --data wiki
erwik user suspend bob --data wiki
erwik user resume bob --data wiki
erwik user reset-factor ann --data wiki
erwik user rm deploy --data wiki

erwik group add board ann bob --data wiki
erwik group add hr --outside '/Staff/HR Team' --data wiki
erwik group ls --data wiki
erwik group rm board bob --data wiki

erwik access set / --read everyone --write users --data wiki
erwik access set Board --read @board --write @board --data wiki
erwik access check Board/Pay bob --data wiki
erwik access link add Sales/Offer --ttl 48h --data wiki
erwik access link ls --data wiki
erwik access link rm 5d41402a --data wiki
erwik access link forbid --data wiki
erwik access link allow --data wiki
erwik access ls --data wiki
erwik access rm Board --data wiki
erwik access personal on --data wiki
erwik access personal ls --data wiki
erwik access personal mine --node https://wiki.example
erwik access personal off --data wiki

erwik logins show --data wiki
erwik logins set --second-factor all --lifetime 168h --data wiki
erwik logins audit --data wiki

erwik status
erwik status --node https://wiki.example --json
erwik doctor --data wiki

erwik backup wiki.backup --data wiki
erwik backup - --data wiki | gzip > wiki.backup.gz
erwik restore wiki.backup --data restored
gunzip < wiki.backup.gz | erwik restore - --data copy --as-new
erwik repair wiki.backup --data wiki
erwik repair --accept-loss --data wiki

erwik token --data wiki --ttl 1h > token.txt
erwik token secret > secret.txt

erwik network nodes --data wiki
erwik network graph --data wiki
erwik network safe-to-remove --wait 1h --data wiki
erwik network forget e2 --data wiki
erwik network links --data wiki
erwik network routes --data wiki
erwik network sites --data wiki
erwik network pending --data wiki
erwik network services --data wiki
erwik network events
erwik network events --format text
erwik network ban e2 --data wiki
erwik network bans --data wiki
erwik network unban e2 --data wiki
erwik network recover --data wiki

erwik carry /media/stick --data wiki --invite
erwik carry /media/stick --data wiki

erwik lab --throttle e1-e3=8kbps --saves 3
erwik lab --delay e1-e3=150ms --saves 3
erwik lab --nodes 4 --mesh-site e1,e2=town --mesh-site e3,e4=village --saves 1
erwik lab --saves 1 --keep
erwik lab list
erwik lab cut e1-e3
erwik lab mend e1-e3
erwik lab kill e2
erwik lab start e2

erwik farm add club.example.org --quota 500MiB --data farm
erwik farm serve --listen :8080 --data farm
erwik farm ls --data farm
erwik farm rm club.example.org --data farm

erwik service run hello.js --data wiki
erwik service run wiki:Greeter --min 0 --data wiki
erwik service run ./shop --driver process --command ./serve --volume --yes --data wiki
erwik service ps
erwik service register echo --address :9000 --check http:/health
erwik service logs hello --data wiki
erwik service exec shop --data wiki -- sh -c 'ls "$DATA_DIR"'
erwik service redeploy hello --env MODE=live --max 2 --data wiki
erwik service rollback hello --data wiki
erwik service stop hello --data wiki
erwik service volume ls --data wiki
erwik service volume move shop e2 --data wiki
erwik service volume rebind shop e2 --data wiki
erwik service volume rm shop --yes --data wiki
erwik service export web --kubernetes --data wiki > web.yaml
erwik service ls
erwik service describe echo
erwik service watch echo
erwik service rm echo laptop-9000
erwik robin example.org --service echo --dry-run

erwik topic keep 'orders.>' --for 48h
erwik topic pub orders.new '{"id": 7}'
erwik topic sub 'orders.>' --from start --count 1
erwik topic ls
erwik topic resend billing --data wiki

erwik kv put prices tea 3.50
erwik kv get prices tea
erwik kv ls prices
erwik kv quota prices 64MiB --data wiki
erwik kv rm prices tea

erwik credit enable --data wiki
erwik credit grant ann 1000 --memo "March" --data wiki
erwik credit balance ann --data wiki
erwik credit send bob 50 --node https://wiki.example
erwik credit revoke ann 100 --data wiki
erwik credit statement ann --csv --data wiki
erwik credit rate
erwik id
erwik id token --key caller.pem
erwik trust show ann --data wiki

erwik policy show
erwik policy propose Policy --data wiki
erwik policy approve 9f3c2ab --data wiki
erwik policy explain hello --data wiki

erwik help page put
erwik version
erwik completion bash > erwik.bash
erwik completion zsh > _erwik
erwik completion fish > erwik.fish
erwik completion powershell > erwik.ps1
