//go:build linux

package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
)

// driveSyncthingConfig takes the folder, the ids of this device and the other, the other's address, and this one's. The
// folder has the settings that a new one gets.
const driveSyncthingConfig = `<configuration version="36">
<folder id="drive" path="%[1]s" rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="10">
	<device id="%[2]s"/>
	<device id="%[3]s"/>
</folder>
<device id="%[2]s"/>
<device id="%[3]s"><address>%[4]s</address></device>
<gui enabled="false"></gui>
<options>
	<listenAddress>%[5]s</listenAddress>
	<reconnectionIntervalS>5</reconnectionIntervalS>` + syncthingOptions

func (b driveBench) syncthingDrive(name string) (*drive, error) {
	d := &drive{}
	var homes, ids, addresses [2]string
	for i := range homes {
		homes[i] = filepath.Join(b.dir, fmt.Sprint("syncthing-", name, "-", i))
		d.dirs[i] = homes[i] + "-folder"
		var idErr, addressErr error
		ids[i], idErr = newSyncthingID(nil, homes[i])
		addresses[i], addressErr = freeSyncthingAddress()
		if err := errors.Join(idErr, addressErr, os.MkdirAll(filepath.Join(d.dirs[i], ".stfolder"), 0o755)); err != nil {
			return nil, err
		}
	}
	dialled := [2]string{"dynamic", addresses[0]} // two that dial at once may drop both connections
	d.start = func() error {
		for i, home := range homes {
			config := fmt.Sprintf(driveSyncthingConfig, d.dirs[i], ids[i], ids[1-i], dialled[i], addresses[i])
			if err := writeFile(filepath.Join(home, "config.xml"), config); err != nil {
				return err
			}
			cmd := syncthingCommand(nil, home, "serve", "--no-browser", "--no-restart")
			if err := cmd.Start(); err != nil {
				return err
			}
			d.ends[i] = &process{cmd: cmd}
		}
		return nil
	}
	return d, nil
}

func freeSyncthingAddress() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return "tcp://" + listener.Addr().String(), listener.Close()
}
