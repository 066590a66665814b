#include "txn/placement/committed_rules.h"

#include "cluster/commands/set_group_placement.h"
#include "txn/commit/commit_pipeline.h"
#include "txn/gateway/commit_groups.h"
#include "txn/protocol/placement_change.h"
#include "txn/transaction_manager.h"

namespace aerolith {

static Result<IndexRules> read_committed_rules(MvccStore& store) {
    const KeySpan span = keys_of_index(kCommittedRuleIndex);
    IndexRules rules;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        if (TRY(read_version_head(rows->value())).deleted) continue;
        // In byzantine mode, a faulty gateway can write a malformed row.
        const auto rule = decode_fields<IndexRule>(rows->value().substr(VersionHead::kBytes));
        if (rule.ok() && rows->key().size() == committed_rule_key(0).size())
            rules[load_big<std::uint32_t>(rows->key().data() + span.start.size())] = *rule;
    }
    TRY(rows->status());
    return rules;
}

Status write_index_rule(Transaction& transaction, std::uint32_t index, const IndexRule& rule) {
    const std::string key = committed_rule_key(index), value = encode_fields(rule);
    RowBuffer stored;
    if (TRY(transaction.latest(key, stored)).exists() && stored.view() == value) return {};
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    return transaction.put(key, value, PutKind::kReplace);
}

Status store_standalone_rules(TransactionManager& transactions, const PlacementChange& order) {
    SetGroupPlacement entry;
    for (const PlacementChange::Span& span : order.spans) {
        const auto index = load_big<std::uint32_t>(span.start.data());
        // A transaction's policy comes from its committed row, so that a rollback leaves none behind.
        IndexRule rule = order.rule_of(span);
        if (order.is_transactional) {
            rule.policy = {};
            if (std::string old;
                TRY(transactions.store().get_state(state_names::index_rule(index), old)))
                continue;
        }
        entry.rules.push_back({index, rule});
    }
    if (entry.rules.empty()) return {};
    return dynamic_cast<CommitPipeline&>(transactions.commits()).propose(encode_entry(entry));
}

Status apply_committed_rules(MvccStore& store, IndexRules& rules) {
    const IndexRules committed = TRY(read_committed_rules(store));
    for (const auto& [index, rule] : committed)
        if (const auto found = rules.find(index); found != rules.end()) found->second = rule;
    return {};
}

Result<std::set<std::uint32_t>> find_ended_creations(const CommitGroupsHost& host,
                                                     const GroupPlacement& placement,
                                                     CancelToken& cancel) {
    // An online build can outlive the transaction that began it, so its rule stays while a table has the same one.
    std::set<std::pair<std::uint64_t, ReplicaPolicy>> in_use;
    for (const auto& [index, rule] : placement.rules)
        if (rule.is_table && !rule.is_tentative && !placement.dropped.contains(index))
            in_use.emplace(rule.family, rule.policy);
    std::set<std::uint32_t> ended;
    for (const auto& [index, rule] : placement.rules) {
        if (!rule.is_tentative || in_use.contains({rule.family, rule.policy})) continue;
        SystemLockOwner owner(host.locks);
        if (TRY(host.locks.acquire(owner, LockManager::row_tag(committed_rule_key(index)),
                                   static_cast<std::uint8_t>(RowLockMode::kUpdate),
                                   WaitPolicy::kNoWait, cancel)) != LockOutcome::kNotAvailable)
            ended.insert(index);
    }
    if (ended.empty()) return ended;
    SystemLockOwner owner(host.locks);
    TRY(commit_in_system_group(host, owner, WriteTransactionBuilder({}), cancel));
    return ended;
}

Status erase_purged_rules(const CommitGroupsHost& host, CancelToken& cancel) {
    const IndexRules committed = TRY(read_committed_rules(host.store));
    WriteTransactionBuilder writes({});
    bool has_writes = false;
    for (const auto& [index, rule] : committed) {
        if (std::string mark; !TRY(host.store.get_state(state_names::erased_index(index), mark)))
            continue;
        writes.add(WriteEffect::kDelete, committed_rule_key(index), {});
        has_writes = true;
    }
    if (!has_writes) return {};
    SystemLockOwner owner(host.locks);
    return commit_in_system_group(host, owner, std::move(writes), cancel);
}

}  // namespace aerolith
