// Package harness runs erwik as processes for the tests below integration, and talks to them as users do.
//
//	nodes := harness.Mesh(t, "elm", "oak")
//	nodes[0].MustPut("Plan", "Paint the sign.\n")
//	nodes[1].AwaitBody("/Plan.md", "Paint")
//
// Whatever it starts ends with the test. Names that begin with Must, Want or Await fail the test, and the last
// kind waits through timing.Eventually. A package that uses it calls Main or MainInNamespaces from TestMain.
package harness
