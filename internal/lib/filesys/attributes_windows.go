package filesys

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/windows"
)

// Restrict keeps other accounts from a new file or directory, because Windows ignores modes. The system and the
// administrators keep their access, as root does elsewhere. It is no error if the disk has no access lists, or a
// share lets nobody change them.
func Restrict(path string) error {
	list, err := privateList(path)
	if err == nil {
		err = setAccessList(path, list)
	}
	if err == nil || hasNoLists(err) || errors.Is(err, windows.ERROR_ACCESS_DENIED) {
		return nil
	}
	return &os.PathError{Op: "set the access list of", Path: path, Err: err}
}

func privateList(path string) (*windows.SECURITY_DESCRIPTOR, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	self, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return nil, err
	}
	present, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION)
	if err != nil {
		return nil, err
	}
	const system, administrators = "SY", "BA"
	accounts := []string{system, administrators, self.User.Sid.String()}
	if owner := ownerOf(present); owner != nil && !owner.Equals(self.User.Sid) { // a file server knows us by another account
		accounts = append(accounts, owner.String())
	}
	inheritance := ""
	if info.IsDir() {
		inheritance = "OICI" // to files and directories
	}
	sddl := "D:P" // inherits nothing
	for _, account := range accounts {
		sddl += fmt.Sprintf("(A;%s;FA;;;%s)", inheritance, account)
	}
	return windows.SecurityDescriptorFromString(sddl)
}

// ownerOf returns nil on a disk without owners.
func ownerOf(security *windows.SECURITY_DESCRIPTOR) *windows.SID {
	if security == nil {
		return nil
	}
	owner, _, _ := security.Owner()
	return owner
}

func hasNoLists(err error) bool {
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, windows.ERROR_INVALID_FUNCTION)
}

// setAccessList stores a list as it is. SetNamedSecurityInfo would compute what the directory hands down, which wine
// adds even to a list that inherits nothing.
func setAccessList(path string, from *windows.SECURITY_DESCRIPTOR) error {
	control, _, err := from.Control()
	if err == nil && control&windows.SE_DACL_AUTO_INHERITED != 0 { // that mark is only stored on request
		err = from.SetControl(windows.SE_DACL_AUTO_INHERIT_REQ, windows.SE_DACL_AUTO_INHERIT_REQ)
	}
	if err != nil {
		return err
	}
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return err
	}
	const (
		access      = windows.READ_CONTROL | windows.WRITE_DAC
		sharing     = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
		orDirectory = windows.FILE_FLAG_BACKUP_SEMANTICS
	)
	file, err := windows.CreateFile(name, access, sharing, nil, windows.OPEN_EXISTING, orDirectory, 0)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(file)
	return windows.SetKernelObjectSecurity(file, windows.DACL_SECURITY_INFORMATION, from)
}

func copyAttributes(from, to *os.File) error {
	return errors.Join(copyFlags(from, to), copySecurity(from, to))
}

func copyFlags(from, to *os.File) error {
	const chosen = windows.FILE_ATTRIBUTE_READONLY | windows.FILE_ATTRIBUTE_HIDDEN | windows.FILE_ATTRIBUTE_SYSTEM |
		windows.FILE_ATTRIBUTE_NOT_CONTENT_INDEXED
	old, err := from.Stat()
	if err != nil {
		return err
	}
	name, err := windows.UTF16PtrFromString(to.Name())
	if err != nil {
		return err
	}
	flags := old.Sys().(*syscall.Win32FileAttributeData).FileAttributes & chosen
	return os.NewSyscallError("set attributes", windows.SetFileAttributes(name, flags|windows.FILE_ATTRIBUTE_ARCHIVE))
}

func copySecurity(from, to *os.File) error {
	const what = windows.OWNER_SECURITY_INFORMATION | windows.DACL_SECURITY_INFORMATION
	old, err := windows.GetSecurityInfo(windows.Handle(from.Fd()), windows.SE_FILE_OBJECT, what)
	if err == nil && old != nil {
		err = setAccessList(to.Name(), old)
	}
	if hasNoLists(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("access list: %w", err)
	}
	now, err := windows.GetSecurityInfo(windows.Handle(to.Fd()), windows.SE_FILE_OBJECT, what)
	wanted, present := ownerOf(old), ownerOf(now)
	if wanted != nil && present != nil && !wanted.Equals(present) {
		err = windows.SetNamedSecurityInfo(to.Name(), windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION, wanted, nil, nil, nil)
	}
	return os.NewSyscallError("set the owner", err)
}
