// Processes or defers the constraint checks and AFTER triggers that a statement has queued.
#include "common/scoped_value.h"
#include "executor/context.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/foreign_keys/referenced_rows.h"
#include "executor/triggers/row_triggers.h"
#include "executor/triggers/trigger_batch.h"
#include "txn/commit/recent_commits.h"

namespace aerolith {
namespace {

/// Returns true if the event is only a check, which a deferred constraint may postpone.
bool can_wait(const ConstraintEvent& event) {
    const ConstraintDescriptor& constraint = event.use.constraint();
    switch (event.kind) {
        case ConstraintEvent::Kind::kReferencing:
        case ConstraintEvent::Kind::kUnique:
            return true;
        case ConstraintEvent::Kind::kReferencedDelete:
            return constraint.on_delete == 'a';
        case ConstraintEvent::Kind::kReferencedUpdate:
            return constraint.on_update == 'a';
    }
    return false;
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

Status process_or_defer(DeferredEvent event, HeldKeys& held, ExecContext& context) {
    InternalQueries& queries = *context.session.internal;
    auto* check = std::get_if<ConstraintEvent>(&event);
    if (check && !TRY(held.renew(*check))) return {};
    const bool waits = check ? can_wait(*check) && queries.is_deferred(check->use.constraint())
                             : queries.is_deferred(trigger_of(*as_trigger(event)));
    if (waits) return queries.defer(std::move(event));
    Status done = process_deferred_event(event, queries, context.eval.format(), false);
    // A deferrable key has no unique entry for Transaction::check_duplicate(), so any overwritten read counts.
    if (!done.ok() && done.error().state() == SqlState::kUniqueViolation && check &&
        check->kind == ConstraintEvent::Kind::kUnique && TRY(context.transaction.precheck_commit()))
        return no_serial_order();
    return done;
}

Status lock_referenced_rows(std::span<DeferredEvent> events, HeldKeys& held, ExecContext& context) {
    ReferencedRowLocks locks(context.transaction);
    for (DeferredEvent& event : events) {
        auto* check = std::get_if<ConstraintEvent>(&event);
        if (check && check->kind == ConstraintEvent::Kind::kReferencing &&
            TRY(held.renew(*check)) &&
            !context.session.internal->is_deferred(check->use.constraint()))
            locks.add(*check);
    }
    locks.flush();
    return {};
}

/// If all events are deletions of referenced rows, processes those of each foreign key with one statement, and removes
/// them from `events`. Does nothing if the order of the events could matter.
Status process_deletions_together(std::vector<DeferredEvent>& events, HeldKeys& held,
                                  ExecContext& context) {
    InternalQueries& queries = *context.session.internal;
    std::map<Oid, std::vector<const ConstraintEvent*>> by_constraint;
    for (const DeferredEvent& event : events) {
        const auto* deletion = std::get_if<ConstraintEvent>(&event);
        if (!deletion || deletion->kind != ConstraintEvent::Kind::kReferencedDelete) return {};
        by_constraint[deletion->use.constraint().oid].push_back(deletion);
    }
    if (by_constraint.size() == events.size()) return {};
    std::map<Oid, ForeignKeyUse> first_keys;  // by referencing table
    for (DeferredEvent& event : events) {
        auto& deletion = std::get<ConstraintEvent>(event);
        if (!TRY(held.renew(deletion)) || !can_process_together(deletion)) return {};
        const ConstraintDescriptor& key = deletion.use.constraint();
        const ConstraintDescriptor& first =
            first_keys.try_emplace(deletion.use.table->oid, deletion.use)
                .first->second.constraint();
        // Two updates of one row depend on their order, and so do different actions.
        if (key.oid != first.oid && (key.on_delete != first.on_delete || key.on_delete == 'n'))
            return {};
    }
    std::set<Oid> done;
    for (const auto& [oid, deletions] : by_constraint) {
        if (can_wait(*deletions[0]) && queries.is_deferred(deletions[0]->use.constraint()))
            continue;
        if (TRY(process_deletions(deletions, queries, context.eval.format()))) done.insert(oid);
    }
    std::erase_if(events, [&](const DeferredEvent& event) {
        return done.contains(std::get<ConstraintEvent>(event).use.constraint().oid);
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
        TRY(process_deletions_together(next, held, context));
        TRY(events.append(context.session.internal->take_events(), context.temp,
                          context.settings.work_mem_bytes));
        TRY(lock_referenced_rows(next, held, context));
        if (!current_batch &&
            std::ranges::any_of(next, [](auto& each) { return as_trigger(each); })) {
            queued = TRY(count_trigger_events(next, events));
            current_batch = &batch;
        }
        for (DeferredEvent& event : next) {
            TRY(context.eval.check_interrupts());
            if (const TriggerEvent* trigger = as_trigger(event); trigger && !queued.empty())
                batch.events_left = queued[trigger_of(*trigger).oid]--;
            TRY(process_or_defer(std::move(event), held, context));
            TRY(events.append(context.session.internal->take_events(), context.temp,
                              context.settings.work_mem_bytes));
        }
    }
    return {};
}

}  // namespace aerolith
