package driver

import "testing"

func TestExpand(t *testing.T) {
	for value, want := range map[string]string{
		"sqlite:///$DATA_DIR/a.db": "sqlite:////$PORT/a.db",
		"${PORT}1 :$PORT.":         "801 :80.",
		"$PORTAL $DATA_DIR_2 ${PORT ${PORT:-1} $2b$12$x $$ $HOME $": "$PORTAL $DATA_DIR_2 ${PORT ${PORT:-1} $2b$12$x $$ $HOME $",
	} {
		env := map[string]string{"A": value}
		got := Expand(env, "80", "/$PORT")["A"]
		refers := Refers(env, PortVariable) || Refers(env, DataVariable)
		if got != want || refers != (value != want) {
			t.Errorf("%s: %s, %t", value, got, refers)
		}
	}
}
