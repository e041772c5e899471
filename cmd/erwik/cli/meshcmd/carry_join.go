package meshcmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

// codeTries is how often a person may type the code of an invitation on a stick before the join fails.
const codeTries = 5

// JoinCarried implements "erwik serve --join-carried", which joins a mesh by USB stick instead of over the network.
// Before the node starts, it decrypts the invitation on the stick at cfg.JoinCarried, joins that mesh, and copies the
// wiki from the stick. The invitation's passcode is read from codeFile or, if that is "", from the terminal.
//
// The flag may be left in a service file, so later starts need neither the stick nor the passcode. A node that still
// awaits the mesh's acceptance syncs with the stick again if it is present. An accepted member does so only if codeFile
// unlocks an invitation to a different mesh.
func JoinCarried(ctx context.Context, env *cli.Env, cfg node.Config, codeFile string) (err error) {
	a := app{env}
	var invitation *carry.Invitation
	if _, isNew := storage.ReadNodeID(cfg.Data); isNew != nil { // a wrong code must not leave an empty node behind
		if invitation, err = a.openInvitation(ctx, cfg.JoinCarried, codeFile); err != nil {
			return err
		}
	}
	cfg.Version = a.Version
	return node.Offline(cfg, func(service *carry.Service) error {
		standing, err := service.Standing()
		switch {
		case err != nil:
			return err
		case standing == carry.Member:
			if codeFile != "" {
				invitation, _ = a.openInvitation(ctx, cfg.JoinCarried, codeFile) // mostly the file has the code of its first join
			}
			if invitation != nil && service.IsOfOtherMesh(invitation) {
				break
			}
			if hasCarriedFiles(cfg.JoinCarried) {
				a.PrintWarnings([]string{"this node is in a mesh already, so the stick was not read; for that, run erwik carry. " +
					"To join another mesh, name a valid code of its invitation with --token-file"})
			}
			return nil
		case standing == carry.Alone && invitation == nil:
			if invitation, err = a.openInvitation(ctx, cfg.JoinCarried, codeFile); err != nil {
				return err
			}
		case standing == carry.Waiting && !hasCarriedFiles(cfg.JoinCarried):
			return nil
		case standing == carry.Waiting && codeFile != "":
			invitation, _ = a.openInvitation(ctx, cfg.JoinCarried, codeFile) // mostly the file has the old code; the visit says what is due
		}
		if invitation != nil {
			if err := service.Join(ctx, invitation); err != nil {
				return err
			}
		}
		a.firstVisit(ctx, cfg.JoinCarried, service)
		return nil
	})
}

// firstVisit copies the wiki from the USB stick at dir, right after the node has used that stick to join a mesh, and
// prints the report. A failure is only a warning, because the node has joined, and can serve what it has.
func (a app) firstVisit(ctx context.Context, dir string, service *carry.Service) {
	report, err := a.visitStick(ctx, dir, api.CarryRequest{}, service.Visit)
	if err != nil {
		err = fmt.Errorf("%w\n  Before the stick goes back, run: erwik carry FOLDER --data DIR", err)
	} else {
		err = a.printCarried(a.Stderr, report)
	}
	if err != nil {
		a.PrintWarnings([]string{err.Error()})
	}
}

func hasCarriedFiles(dir string) bool {
	folder, err := medium.Open(dir)
	if err != nil {
		return false
	}
	defer folder.Close()
	names, _ := folder.List()
	return len(names) > 0
}

// openInvitation reads the invitation to join a mesh from the USB stick at dir, and decrypts it with the passcode in
// codeFile. If codeFile is "", it asks for the passcode at the terminal.
func (a app) openInvitation(ctx context.Context, dir, codeFile string) (*carry.Invitation, error) {
	folder, err := medium.Open(dir)
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	open := func(text string) (*carry.Invitation, error) {
		code, err := carry.ParseCode(text)
		if err != nil {
			return nil, err
		}
		return carry.OpenInvitation(ctx, folder, code)
	}
	if codeFile == "" {
		return a.askForCode(open)
	}
	text, err := cli.ReadTextFile(codeFile)
	if err != nil {
		return nil, fmt.Errorf("read the code: %w", err)
	}
	return open(text)
}

// askForCode asks at the terminal for the code that decrypts an invitation to a mesh, and passes it to the open
// callback. After a wrong code it asks again, up to codeTries times in all. What is typed stays visible, because the
// code is long, and serves only once.
func (a app) askForCode(open func(text string) (*carry.Invitation, error)) (*carry.Invitation, error) {
	if a.Keyboard() == nil {
		return nil, cli.Usage(errors.New("there is no terminal to ask for the code; put it into a file, and add --token-file FILE"))
	}
	lines := bufio.NewScanner(a.Stdin)
	for try := 1; ; try++ {
		fmt.Fprint(a.Stderr, "Code of the invitation: ")
		if !lines.Scan() {
			return nil, errors.New("no code was entered")
		}
		invitation, err := open(lines.Text())
		if !errors.Is(err, carry.ErrWrongCode) || try == codeTries {
			return invitation, err
		}
		fmt.Fprintln(a.Stderr, err)
	}
}
