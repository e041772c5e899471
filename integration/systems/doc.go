// Package systems runs the released binaries on other systems than the one that builds them: Windows under wine, ARM
// under qemu, a disk with exFAT, and a machine with little memory. Its tests have the build tag systems.
package systems
