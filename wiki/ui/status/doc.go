// Package status serves the screens that show how the system behind the wiki is doing: [Nodes] shows the nodes of the
// mesh and their links, and [Services] the registered services and their instances. The package only reads. Its types
// get the sources that they show, taken from one reader's view of the server, and not the server itself.
package status
