// model.go: what one point does when operations reach it one at a time.

package main

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// state is a point's content. Written values are positive, and the zero state is an absent point.
type state struct {
	Payload int
	Vector  int
}

// The outcomes of an operation.
const (
	done    = "done"
	missing = "missing" // the server said that the point does not exist
	unknown = "unknown" // the update failed, so it may take effect at any later time, or never
)

// operation is one line of a history.
type operation struct {
	Point    string
	Client   int
	Kind     string
	Value    int   // what an update writes
	Expected int   // the payload that a conditional update requires
	Seen     state // what a read returned
	Outcome  string
	Start    int64
	End      int64
}

// rule describes a kind of operation.
type rule struct {
	applies    func(state, operation) bool
	result     func(state, operation) state
	needsPoint bool // the outcome is "missing" if the point is absent
}

var rules = map[string]rule{
	"read":           {applies: never},
	"upsert":         {applies: always, result: replaced},
	"insert":         {applies: absent, result: replaced},
	"upsert_if":      {applies: absentOrMatching, result: replaced},
	"set_payload":    {applies: present, result: withPayload, needsPoint: true},
	"set_payload_if": {applies: matching, result: withPayload},
	"set_vector":     {applies: present, result: withVector, needsPoint: true},
	"delete":         {applies: always, result: deleted},
}

func never(state, operation) bool                 { return false }
func always(state, operation) bool                { return true }
func absent(s state, _ operation) bool            { return s == state{} }
func present(s state, op operation) bool          { return !absent(s, op) }
func matching(s state, op operation) bool         { return present(s, op) && s.Payload == op.Expected }
func absentOrMatching(s state, op operation) bool { return absent(s, op) || matching(s, op) }

func replaced(_ state, op operation) state    { return state{op.Value, op.Value} }
func withPayload(s state, op operation) state { return state{op.Value, s.Vector} }
func withVector(s state, op operation) state  { return state{s.Payload, op.Value} }
func deleted(state, operation) state          { return state{} }

// step tells whether the operation can have its outcome in this state, and gives the next state.
func step(s state, op operation) (bool, state) {
	rule := rules[op.Kind]
	if op.Kind == "read" && op.Seen != s {
		return false, s
	}
	if op.Outcome != unknown && (op.Outcome == missing) != (rule.needsPoint && absent(s, op)) {
		return false, s
	}
	if rule.applies(s, op) {
		return true, rule.result(s, op)
	}
	return true, s
}

var model = porcupine.Model{
	Init:              func() any { return state{} },
	Step:              func(s, op, _ any) (bool, any) { return step(s.(state), op.(operation)) },
	DescribeOperation: func(op, _ any) string { return op.(operation).String() },
}

// interval leaves a failed update open. If it never happened, it fits after all other operations.
func (op operation) interval() porcupine.Operation {
	end := op.End
	if op.Outcome == unknown {
		end = math.MaxInt64
	}
	return porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Start, Return: end}
}

func (op operation) validate() error {
	if _, known := rules[op.Kind]; !known {
		return fmt.Errorf("unknown kind %q", op.Kind)
	}
	if op.Outcome != done && op.Outcome != missing && op.Outcome != unknown {
		return fmt.Errorf("unknown outcome %q", op.Outcome)
	}
	if op.End < op.Start {
		return fmt.Errorf("end %d is before start %d", op.End, op.Start)
	}
	return nil
}

func (op operation) String() string {
	switch {
	case op.Kind == "read":
		return fmt.Sprintf("read %+v", op.Seen)
	case op.Expected != 0:
		return fmt.Sprintf("%s %d, expecting %d: %s", op.Kind, op.Value, op.Expected, op.Outcome)
	default:
		return fmt.Sprintf("%s %d: %s", op.Kind, op.Value, op.Outcome)
	}
}
