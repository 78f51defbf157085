/*
 * replica_script.h: the steps of a World as text. A step is a verb and up to three numbers, of which
 * the first is usually a peer. Steps end at a semicolon or a line's end, and # begins a comment.
 */
#pragma once

#include <sstream>

#include "replica_world.h"

namespace vecext::replica::simulation {

using Numbers = std::array<int, 3>;

struct Verb {
	std::string_view name;
	void (*take)(World &world, const Numbers &n);
};

inline void expect(bool holds)
{
	require(holds, "the expectation does not hold");
}

template <model::ReplicaState State> void expect_state(World &world, const Numbers &n)
{
	expect(world.state_of(n[0]) == State);
}

template <Failure::Kind Kind> void fail_call(World &world, const Numbers &n)
{
	world.fail(n[0], n[1], Kind);
}

inline void whole_update(World &world, const Numbers &n)
{
	world.begin_update(n[0], n[1], n[2]);
	world.end_update(n[0], false);
}

inline void ask_to_take_over(World &world, const Numbers &n)
{
	world.tell(n[0], [](Machine &machine) { machine.asked_to_take_over(machine.placement().epoch, ""); });
}

inline constexpr Verb kVerbs[] = {
	{"peers", [](World &w, const Numbers &n) { w.found(n[0], n[1], n[2]); }},
	{"update", whole_update}, /* peer, row, value */
	{"begin-update", [](World &w, const Numbers &n) { w.begin_update(n[0], n[1], n[2]); }},
	{"end-update", [](World &w, const Numbers &n) { w.end_update(n[0], false); }},
	{"doubt-update", [](World &w, const Numbers &n) { w.end_update(n[0], true); }},
	{"read", [](World &w, const Numbers &n) { w.read(n[0]); }},
	{"want", [](World &w, const Numbers &n) { w.want(n[0]); }},
	{"takeover", ask_to_take_over},
	{"resign", [](World &w, const Numbers &n) { w.tell(n[0], [](Machine &machine) { machine.resign(); }); }},
	{"give-up", [](World &w, const Numbers &n) { w.give_up(n[0], n[1]); }},
	{"hold", [](World &w, const Numbers &n) { w.hold(n[0]); }},
	{"take-cut", [](World &w, const Numbers &n) { w.take_cut(n[0]); }},
	{"confirm-cut", [](World &w, const Numbers &n) { w.confirm_cut(n[0]); }},
	{"step", [](World &w, const Numbers &n) { w.step(n[0], n[1]); }},
	{"call", [](World &w, const Numbers &n) { w.call(n[0], n[1]); }},
	{"refuse", fail_call<Failure::kRefused>},
	{"silence", fail_call<Failure::kSilent>},
	{"busy", fail_call<Failure::kBusy>},
	{"full", fail_call<Failure::kBroken>},
	{"deliver-late", [](World &w, const Numbers &n) { w.deliver_late(n[0]); }},
	{"cut", [](World &w, const Numbers &n) { w.cuts.emplace(n[0], n[1]); }},
	{"heal", [](World &w, const Numbers &) { w.cuts.clear(); }},
	{"see", [](World &w, const Numbers &n) { w.see(n[0]); }},
	{"commit", [](World &w, const Numbers &n) { w.propose(n[0], true); }},
	{"time-out", [](World &w, const Numbers &n) { w.propose(n[0], false); }},
	{"commit-late", [](World &w, const Numbers &n) { w.commit_late(n[0]); }},
	{"activate", [](World &w, const Numbers &n) { w.activate(n[0]); }},
	{"stop", [](World &w, const Numbers &n) { w.stop(n[0]); }},
	{"start", [](World &w, const Numbers &n) { w.start(n[0]); }},
	{"prune", [](World &w, const Numbers &n) { w.prune(n[0], n[1]); }},
	{"wait", [](World &w, const Numbers &n) { w.wait(n[0]); }},
	{"run", [](World &w, const Numbers &n) { w.run(std::max(1, n[0])); }},
	{"settle", [](World &w, const Numbers &) { w.settle(); }},
	{"expect-acknowledged", [](World &w, const Numbers &n) { expect(std::cmp_equal(w.safe.size(), n[0])); }},
	{"expect-reads", [](World &w, const Numbers &n) { expect(std::cmp_equal(w.answered_reads, n[0])); }},
	{"expect-row", [](World &w, const Numbers &n) { expect(w.peers.at(n[0]).disk.rows.at(n[1]) == n[2]); }},
	{"expect-leader", [](World &w, const Numbers &n) { expect(std::cmp_equal(w.placements.back().leader, n[0])); }},
	{"expect-changes", [](World &w, const Numbers &n) { expect(std::ssize(w.placements) == n[0] + 1); }},
	{"move", [](World &w, const Numbers &n) { w.transfer(n[0], n[1], n[2], false); }},
	{"replicate", [](World &w, const Numbers &n) { w.transfer(n[0], n[1], n[2], true); }},
	{"abort", [](World &w, const Numbers &) { w.abort_transfers(); }},
	{"drop", [](World &w, const Numbers &n) { w.drop_replica(n[0]); }},
	{"drop-leaving", [](World &w, const Numbers &) { w.drop_leaving(); }},
	{"restart-transfer", [](World &w, const Numbers &n) { w.restart_transfers(n[2]); }},
	{"claim", [](World &w, const Numbers &n) { w.claim(n[0]); }},
	{"destroy", [](World &w, const Numbers &n) { w.destroy(n[0]); }},
	{"remove-by-force", [](World &w, const Numbers &n) { w.remove_by_force(n[0]); }},
	{"back-up", [](World &w, const Numbers &n) { w.back_up(n[0]); }},
	{"restore", [](World &w, const Numbers &n) { w.restore(n[0], true); }},
	{"restore-unnoticed", [](World &w, const Numbers &n) { w.restore(n[0], false); }},
	{"damage", [](World &w, const Numbers &n) { w.peers.at(n[0]).disk.rows.at(n[1]) = n[2]; }},
	{"expect-copy", [](World &w, const Numbers &n) { expect(w.placements.back().full_copies.contains(n[0])); }},
	{"expect-refusal", [](World &w, const Numbers &n) { expect(!!w.peers.at(n[0]).machine->missing_replica({})); }},
	{"expect-active", expect_state<model::ReplicaState::kActive>},
	{"expect-dead", expect_state<model::ReplicaState::kDead>},
	{"expect-recovery", expect_state<model::ReplicaState::kRecovery>},
	{"expect-partial", expect_state<model::ReplicaState::kPartial>},
};

inline const Verb *verb_named(std::string_view name)
{
	const Verb *verb = std::ranges::find(kVerbs, name, &Verb::name);
	require(verb != std::end(kVerbs), "the verb is unknown");
	return verb;
}

struct ScriptStep {
	const Verb *verb;
	Numbers numbers{};

	void take(World &world) const
	{
		verb->take(world, numbers);
		world.check_members();
	}

	std::string text() const
	{
		std::string words(verb->name);
		for (const int number : numbers)
			words.append(" ").append(std::to_string(number));
		while (words.ends_with(" 0"))
			words.resize(words.size() - 2);
		return words;
	}
};

/* Returns what went wrong and where, or "". */
inline std::string run_script(std::istream &script, World &world)
{
	std::string line, text, name;
	for (int number = 1; std::getline(script, line); number++) {
		for (std::istringstream steps(line.substr(0, line.find('#'))); std::getline(steps, text, ';');) {
			std::istringstream words(text);
			if (!(words >> name))
				continue;
			try {
				ScriptStep step{verb_named(name)};
				words >> step.numbers[0] >> step.numbers[1] >> step.numbers[2];
				require(words.eof() || (words >> std::ws).eof(), "a step has up to three numbers");
				step.take(world);
			} catch (const std::logic_error &error) {
				return "line " + std::to_string(number) + ", `" + text + "`: " + error.what();
			}
		}
	}
	return "";
}

} /* namespace vecext::replica::simulation */
