// Package togethersim tests writing together: five tabs at three nodes, with the real session log, page service and
// merge, on stores in memory. It stands here because only the program may import both a feature and the wiki.
package togethersim
