package inventory

import "context"

// Measure reports the words of the text visible in a file that its Markdown lacks. Only the reading by Check counts,
// since later ones differ in names alone.
func (inv *Inventory) Measure(ctx context.Context, file, visible, markdown string) error {
	if inv.optional.closed {
		return nil
	}
	missing, err := inv.meter.Missing(ctx, visible, markdown)
	inv.Report.Lose(file, missing)
	return err
}

// MeasureRewrite is Measure for a file that was Markdown before.
func (inv *Inventory) MeasureRewrite(ctx context.Context, file, before, after string) error {
	if inv.optional.closed || before == after {
		return nil
	}
	visible, err := inv.meter.Shown(ctx, before)
	if err != nil {
		return err
	}
	return inv.Measure(ctx, file, visible, after)
}
