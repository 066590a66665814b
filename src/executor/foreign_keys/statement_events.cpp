// Processes or defers the constraint checks and AFTER triggers that a statement has queued.
#include "common/scoped_value.h"
#include "executor/context.h"
#include "executor/foreign_keys/check_batch.h"
#include "executor/triggers/row_triggers.h"
#include "executor/triggers/trigger_batch.h"
#include "txn/commit/recent_commits.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

bool is_deferred(const ConstraintEvent& event, InternalQueries& queries) {
    return event.action() == 'a' && queries.is_deferred(event.use.constraint());
}

/// Locks the tables of each constraint once per statement.
class HeldKeys {
  public:
    explicit HeldKeys(InternalQueries& queries) : queries_(queries) {}

    /// Refreshes the event's descriptors. Returns false if its constraint has been dropped.
    Result<bool> renew(ConstraintEvent& event) {
        const auto [held, is_new] = held_.try_emplace(event.use.constraint().oid);
        if (is_new) {
            held->second = event.use;
            if (!TRY(queries_.hold(*held->second))) held->second.reset();
        }
        if (!held->second) return false;
        const ForeignKeyUse& now = *held->second;
        if (now.table != event.use.table || now.referenced != event.use.referenced) event.use = now;
        return true;
    }

  private:
    InternalQueries& queries_;
    std::map<Oid, std::optional<ForeignKeyUse>> held_;
};

/// Returns the number of events of each trigger in `first` and `rest`.
Result<std::map<Oid, std::int64_t>> count_trigger_events(std::span<const DeferredEvent> first,
                                                         const EventQueue& rest) {
    std::map<Oid, std::int64_t> counts;
    const auto add = [&](std::span<const DeferredEvent> events) {
        for (const DeferredEvent& event : events)
            if (const TriggerEvent* trigger = as_trigger(event)) ++counts[trigger_of(*trigger).oid];
        return events.size();
    };
    add(first);
    for (std::size_t next = 0; next < rest.size();) next += add(TRY(rest.read_batch(next)));
    return counts;
}

/// Returns the calls if the events are those of one immediate row trigger, apart from checks that will not wait.
LaterTriggerCalls uniform_trigger_calls(std::span<const DeferredEvent> events,
                                        InternalQueries& queries) {
    LaterTriggerCalls calls;
    for (const DeferredEvent& event : events) {
        const TriggerEvent* call = as_trigger(event);
        if (!call && std::get<ConstraintEvent>(event).kind == ConstraintEvent::Kind::kReferencing)
            continue;
        const TriggerEvent* first = calls.events.empty() ? call : calls.events.front().get();
        if (!call || call->trigger != first->trigger || call->operation != first->operation ||
            call->table != first->table || call->change)
            return {};
        calls.events.push_back(std::get<TriggerEventPtr>(event));
    }
    if (calls.events.size() < 2 || queries.is_deferred(trigger_of(*calls.events.front())))
        return {};
    return calls;
}

Status process_or_defer(DeferredEvent event, HeldKeys& held, LaterTriggerCalls& calls,
                        ExecContext& context) {
    InternalQueries& queries = *context.session.internal;
    auto* check = std::get_if<ConstraintEvent>(&event);
    if (check && !TRY(held.renew(*check))) return {};
    const bool waits =
        check ? is_deferred(*check, queries) : queries.is_deferred(trigger_of(*as_trigger(event)));
    if (waits) return queries.defer(std::move(event));
    if (!check && !calls.events.empty()) {
        while (calls.events[calls.current].get() != as_trigger(event)) ++calls.current;
        return fire_trigger(*as_trigger(event), queries, &calls);
    }
    Status done = process_deferred_event(event, queries, context.eval.format(), false);
    // A deferrable key has no unique entry for Transaction::check_duplicate(), so any overwritten read counts.
    if (!done.ok() && done.error().state() == SqlState::kUniqueViolation && check &&
        check->kind == ConstraintEvent::Kind::kUnique && TRY(context.transaction.precheck_commit()))
        return no_serial_order();
    return done;
}

Status check_together(std::span<DeferredEvent> events, HeldKeys& held, CheckBatch& checks,
                      InternalQueries& queries) {
    for (std::size_t i = 0; i < events.size(); ++i) {
        auto* check = std::get_if<ConstraintEvent>(&events[i]);
        if (!check && !queries.is_deferred(trigger_of(*as_trigger(events[i]))))
            checks.add_trigger();
        if (check && TRY(held.renew(*check)) && !is_deferred(*check, queries))
            TRY(checks.add(i, *check));
    }
    return checks.flush();
}

/// Returns whether a key occurs twice among the old and new keys of the events, so that their order matters.
bool repeats_key(std::span<const ConstraintEvent> updates, const FormatSettings& settings) {
    std::set<std::string> seen;
    for (const ConstraintEvent& update : updates)
        for (const std::vector<Value>* key : {&update.key, &update.new_key}) {
            std::string text;
            for (const Value& value : *key)
                type_info(value.type().oid).print(value.datum(), settings, text += ',');
            if (!seen.insert(std::move(text)).second) return true;
        }
    return false;
}

/// If all events are deletions of referenced rows, or all are updates of them, performs the action of each foreign key
/// with one statement, and removes its events. Does nothing if the order of the events could matter.
Status perform_actions_together(std::vector<DeferredEvent>& events, HeldKeys& held,
                                ExecContext& context) {
    InternalQueries& queries = *context.session.internal;
    const auto* head = std::get_if<ConstraintEvent>(&events.front());
    if (events.size() < 2 || !head || head->kind == ConstraintEvent::Kind::kReferencing) return {};
    const bool are_updates = head->kind == ConstraintEvent::Kind::kReferencedUpdate;
    std::map<Oid, const ConstraintEvent*> first_events;  // by referencing table
    std::map<Oid, std::vector<ConstraintEvent>> by_constraint;
    for (DeferredEvent& queued : events) {
        auto* event = std::get_if<ConstraintEvent>(&queued);
        if (!event || event->kind != head->kind || !TRY(held.renew(*event)) ||
            !can_process_together(*event, queries.catalog()))
            return {};
        const Oid key = event->use.constraint().oid;
        const ConstraintEvent& first =
            *first_events.try_emplace(event->use.table->oid, event).first->second;
        // Two updates of one row depend on their order, and so do different actions.
        if (key != first.use.constraint().oid &&
            (event->action() != first.action() ||
             (!event->is_check() && (are_updates || event->action() == 'n'))))
            return {};
        if (!event->is_check()) by_constraint[key].push_back(*event);
    }
    std::erase_if(by_constraint, [](const auto& each) { return each.second.size() < 2; });
    for (const auto& [key, actions] : by_constraint)
        if (are_updates && repeats_key(actions, context.eval.format())) return {};
    for (const auto& [key, actions] : by_constraint)
        TRY(process_together(actions, queries, context.eval.format()));
    std::erase_if(events, [&](const DeferredEvent& event) {
        return by_constraint.contains(std::get<ConstraintEvent>(event).use.constraint().oid);
    });
    return {};
}

}  // namespace

Status process_statement_events(ExecContext& context) {
    std::shared_ptr<StatementChanges> changes =
        std::exchange(context.statement.trigger_state, nullptr);
    if (context.statement.events.empty()) return {};
    const ScopedValue shared(context.session.internal->trigger_state,
                             changes ? std::move(changes) : std::make_shared<StatementChanges>());
    EventQueue events = std::move(context.statement.events);
    context.statement.queued_keys.clear();
    HeldKeys held(*context.session.internal);
    TriggerBatch batch;
    std::map<Oid, std::int64_t> queued;  // events by trigger
    TriggerBatch*& current_batch = context.session.internal->trigger_batch;
    const ScopedValue restores_batch(current_batch, current_batch);
    while (!events.empty()) {
        std::vector<DeferredEvent> next = TRY(events.pop_batch());
        TRY(perform_actions_together(next, held, context));
        TRY(events.append(context.session.internal->take_events(), context.temp,
                          context.settings.work_mem_bytes));
        CheckBatch checks(context.transaction, *context.session.internal, context.eval.format());
        TRY(check_together(next, held, checks, *context.session.internal));
        if (!current_batch &&
            std::ranges::any_of(next, [](auto& each) { return as_trigger(each); })) {
            queued = TRY(count_trigger_events(next, events));
            current_batch = &batch;
        }
        LaterTriggerCalls calls;
        if (!checks.is_blocked()) calls = uniform_trigger_calls(next, *context.session.internal);
        for (std::size_t i = 0; i < next.size(); ++i) {
            TRY(context.eval.check_interrupts());
            DeferredEvent& event = next[i];
            if (!as_trigger(event) && checks.has_passed(i, std::get<ConstraintEvent>(event)))
                continue;
            if (const TriggerEvent* trigger = as_trigger(event); trigger && !queued.empty())
                batch.events_left = queued[trigger_of(*trigger).oid]--;
            TRY(process_or_defer(std::move(event), held, calls, context));
            TRY(events.append(context.session.internal->take_events(), context.temp,
                              context.settings.work_mem_bytes));
        }
    }
    return {};
}

}  // namespace aerolith
