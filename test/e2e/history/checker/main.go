// Checker decides with Porcupine whether each point of a history is linearizable.
//
//	checker HISTORY
//
// HISTORY has one operation a line, in JSON. The exit status is 1 if a point fails, and 2 if the
// file is malformed. Each point that fails gets a drawing, HISTORY.POINT.html.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

const patience = 2 * time.Minute // for one point; an undecided point fails

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Print("usage: checker HISTORY")
		os.Exit(2)
	}
	path := os.Args[1]
	points, err := load(path)
	if err != nil {
		log.Printf("%s: %v", path, err)
		os.Exit(2)
	}
	status := 0
	for point, history := range points {
		result, info := porcupine.CheckOperationsVerbose(model, history, patience)
		if result == porcupine.Ok {
			continue
		}
		status = 1
		fmt.Printf("point %s: %s\n", point, result)
		explain(history, info)
		if err := porcupine.VisualizePath(model, info, path+"."+point+".html"); err != nil {
			log.Print(err)
		}
	}
	os.Exit(status)
}

// load returns the operations of each point, ordered by their starts.
func load(path string) (map[string][]porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	points := map[string][]porcupine.Operation{}
	for line := 1; ; line++ {
		var op operation
		if err = decoder.Decode(&op); err == io.EOF {
			break
		} else if err == nil {
			err = op.validate()
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		points[op.Point] = append(points[op.Point], op.interval())
	}
	if len(points) == 0 {
		return nil, errors.New("no operations")
	}
	for _, history := range points {
		sort.Slice(history, func(i, j int) bool { return history[i].Call < history[j].Call })
	}
	return points, nil
}

// explain prints the end of the longest valid order, and the first operations that it leaves out.
func explain(history []porcupine.Operation, info porcupine.LinearizationInfo) {
	const shown = 5
	show := func(label string, index int) {
		op := history[index].Input.(operation)
		fmt.Printf("  %-8s %d..%d client %d: %v\n", label, op.Start, op.End, op.Client, op)
	}
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	placed := map[int]bool{}
	for rank, index := range longest {
		placed[index] = true
		if rank >= len(longest)-shown {
			show("placed", index)
		}
	}
	for index, left := 0, shown; index < len(history) && left > 0; index++ {
		if !placed[index] {
			show("left out", index)
			left--
		}
	}
}
