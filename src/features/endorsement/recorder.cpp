#include "features/endorsement/recorder.h"

#include "features/endorsement/definitions.h"
#include "features/endorsement/endorsers.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "storage/cache/index_summary.h"
#include "txn/byzantine/endorsed_transaction.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {

Result<bool> TransactionRecorder::needs_endorsements() {
    Instance::Parts& node = session_.parts();
    if (const std::uint64_t generation = node.catalogs.generation();
        generation != catalog_generation_) {
        const CatalogPtr catalog = TRY(node.catalog(session_.database()));
        if (catalog->version() == 0 || catalog->version() != catalog_version_)
            indexes_ = endorsed_indexes(*catalog);
        catalog_version_ = catalog->version();
        catalog_generation_ = generation;
    }
    return !indexes_.empty() && TRY(required_endorsements(node.storage->store())) > 0;
}

void TransactionRecorder::begin_statement(std::string_view text,
                                          std::span<const Value> parameters) {
    if (session_.call_stack().is_running()) return;  // before_utility() has refused EXECUTE
    const bool was_recording = log_.running.has_value();
    end_statement();
    log_.has_statement = true;
    if (!was_recording) {
        if (const Result<bool> records = needs_endorsements(); !records.ok() || !*records) return;
        const Transaction& transaction = session_.transaction();
        log_.began = transaction.fixed_snapshot().value_or(transaction.visible());
        log_.began_nanos = system_clock().monotonic_nanos();
    }
    log_.running = {{{}, session_.eval().statement_time()},
                    session_.transaction_state().savepoint_depth()};
    log_.running_settings = recorded_settings(session_.settings());
    // These errors need a write to an endorsed table, which the statement has not made yet.
    if (!session_.settings().hot().enforces_foreign_keys)
        refuse(unrepeatable("runs with session_replication_role = replica",
                            "Reset that parameter, or have the owner disable the triggers."))
            .value();
    if (!reserve(sizeof(Statement) + text.size()).value()) return;
    log_.running->recorded.text = text;
    for (const Value& value : parameters) {
        RecordedParameter parameter = RecordedParameter::of(value);
        if (!reserve(sizeof(parameter) + (parameter.bytes ? parameter.bytes->size() : 0)).value())
            return;
        log_.running->recorded.parameters.push_back(std::move(parameter));
    }
}

// The endorsers do without a statement that they cannot repeat. If the writes depend on it, theirs differ.
void TransactionRecorder::end_statement() {
    std::optional<Statement> statement = std::exchange(log_.running, std::nullopt);
    if (!statement || !statement->has_effects ||
        (statement->refusal && !statement->writes_endorsed))
        return;
    if (log_.settings.empty() || log_.settings.back() != log_.running_settings) {
        for (const auto& [name, value] : log_.running_settings)
            log_.bytes += sizeof(RecordedSetting) + name.size() + value.size();
        log_.settings.push_back(std::move(log_.running_settings));
    }
    statement->recorded.settings = static_cast<std::uint32_t>(log_.settings.size() - 1);
    log_.bytes += statement->bytes;
    log_.earlier.push_back(std::move(*statement));
}

void TransactionRecorder::end_savepoint(std::size_t position, bool keeps) {
    std::vector<Statement>& all = log_.earlier;
    auto first = all.end();
    while (first != all.begin() && std::prev(first)->savepoints > position)
        (--first)->savepoints = position;
    if (keeps) return;
    for (const Statement& undone : std::span(first, all.end())) log_.bytes -= undone.bytes;
    all.erase(first, all.end());
}

Status TransactionRecorder::refuse(Error reason) {
    if (!log_.running || is_failpoint_armed("lie.repeatable_statement")) return {};
    Statement& statement = *log_.running;
    if (!statement.refusal) statement.refusal = std::move(reason);
    statement.recorded = {};
    statement.bytes = 0;
    return statement.writes_endorsed ? statement.refusal->clone() : Status();
}

Result<bool> TransactionRecorder::reserve(std::size_t bytes) {
    constexpr std::size_t kMaxBytes = 16u << 20;
    if (!log_.running || log_.running->refusal) return false;
    if (log_.bytes + (log_.running->bytes += bytes) <= kMaxBytes) return true;
    TRY(refuse(
        error(SqlState::kProgramLimitExceeded,
              "the statements of a transaction that changes an endorsed table cannot exceed {} MB",
              kMaxBytes >> 20)
            .hint("Divide the work among several transactions, or load a new table in the "
                  "transaction that creates it.")));
    return false;
}

Status TransactionRecorder::before_utility(const ast::Statement& statement) {
    using enum ast::StatementKind;
    if (!log_.running) return {};
    if (statement.kind == kSetConstraints) log_.running->has_effects = true;
    if (session_.call_stack().is_running() ||
        (statement.kind != kTransaction && statement.kind != kExecute))
        return RepeatableWork::before_utility(statement);
    // EXECUTE begins a statement of its own.
    log_.running->recorded.text.clear();
    return {};
}

// The sizes of the pieces determine the batches of rows, and so the order in which they get their ids.
Status TransactionRecorder::add_copy_data(std::string_view data) {
    if (TRY(reserve(sizeof(std::string) + data.size())))
        log_.running->recorded.copy_data.emplace_back(data);
    return {};
}

Status TransactionRecorder::add_choice(RecordedChoice choice) {
    if (!TRY(reserve(sizeof(choice)))) return {};
    std::vector<RecordedChoice>& choices = log_.running->recorded.choices;
    if (RecordedChoice* last = choices.empty() ? nullptr : &choices.back();
        last && choice.kind == RecordedChoice::Kind::kRowIds && last->kind == choice.kind &&
        last->first + last->second == choice.first)
        last->second += choice.second;
    else
        choices.push_back(choice);
    return {};
}

Result<std::int64_t> TransactionRecorder::sequence_value(
    Oid sequence, const std::function<Result<std::int64_t>()>& read) {
    const std::int64_t value = TRY(read());
    TRY(add_choice({RecordedChoice::Kind::kSequence, sequence, value}));
    return value;
}

Uuid TransactionRecorder::random_uuid(Uuid drawn) {
    std::int64_t halves[2];
    std::memcpy(halves, drawn.bytes.data(), sizeof(halves));
    // The next write or the commit reports the error.
    (void)add_choice({RecordedChoice::Kind::kUuid, kInvalidOid, halves[0], halves[1]});
    return drawn;
}

Result<std::int64_t> TransactionRecorder::next_row_ids(std::size_t count) {
    const std::int64_t first = TRY(session_.row_ids().next_row_ids(count));
    TRY(add_choice(
        {RecordedChoice::Kind::kRowIds, kInvalidOid, first, static_cast<std::int64_t>(count)}));
    return first;
}

Result<bool> TransactionRecorder::is_new_index(IndexId index) {
    if (!session_.catalog_state().has_own_changes()) return false;
    if (!log_.committed_indexes) {
        const CatalogPtr catalog = TRY(session_.parts().catalog(session_.database()));
        log_.committed_indexes.emplace();
        for (const auto& [oid, table] : catalog->relations())
            for (const IndexId each : table->storages()) log_.committed_indexes->insert(each);
    }
    return !indexes_.contains(index) && !log_.committed_indexes->contains(index);
}

Status TransactionRecorder::before_write(std::string_view key) {
    if (!GroupLayout::is_data(key)) return {};
    if (!log_.running) {
        (log_.has_statement ? log_.has_late_writes : log_.has_writes_without_statement) = true;
        return {};
    }
    Statement& statement = *log_.running;
    if (!statement.has_effects) statement.has_effects = !TRY(is_new_index(index_of_key(key)));
    if (!indexes_.contains(index_of_key(key))) return {};
    if (statement.refusal) return statement.refusal->clone();
    statement.writes_endorsed = true;
    return {};
}

Status TransactionRecorder::check_recording(bool prepares) const {
    if (prepares)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot PREPARE a transaction that has changed an endorsed table")
            .detail("Endorsements hold only for a commit that follows at once.");
    if (log_.has_writes_without_statement || session_.call_stack().is_running())
        return Error(SqlState::kFeatureNotSupported,
                     "cannot change an endorsed table in a background job, a subscription or a "
                     "routine that commits")
            .detail("Other nodes can only repeat whole statements of a client.");
    if (log_.has_late_writes)
        return Error(SqlState::kSerializationFailure,
                     "could not serialize access because a table was endorsed concurrently")
            .hint("The transaction might succeed if retried.");
    for (const Statement& statement : log_.earlier)
        if (statement.refusal) return statement.refusal->clone();
    return {};
}

Status TransactionRecorder::before_commit(bool prepares) {
    Transaction& transaction = session_.transaction();
    if (!transaction.has_writes() || !TRY(needs_endorsements())) return {};
    std::set<Stamp> stamps = TRY(EndorsedTransaction(transaction, indexes_).written_stamps());
    if (stamps.empty() || is_failpoint_armed("lie.ordinary_commit")) return {};
    // Deferred triggers may have chosen values.
    if (log_.running && !log_.running->recorded.choices.empty()) log_.running->has_effects = true;
    end_statement();
    TRY(check_recording(prepares));
    // SET TRANSACTION READ ONLY can follow the writes.
    TransactionOptions options = transaction.options();
    options.read_only = false;
    TRY(transaction.set_options(options));
    for (const Stamp stamp : stamps) TRY(transaction.put(stamp_key(stamp), {}, PutKind::kReplace));
    log_.stamps = std::move(stamps);
    return {};
}

Status TransactionRecorder::before_signing(std::string& entry) {
    if (log_.stamps.empty()) return {};
    const RaftNode self = session_.storage().cluster()->configuration().node;
    EndorsedCommit commit{self, {}, log_.stamps};
    TRY(for_each_write(TRY(writes_of(entry)), [&](WriteEffect, auto key, auto row) {
        commit.add(key, row);
        return Status();
    }));
    EndorsementRequest request{self,
                               session_.database(),
                               session_.process().slot->login_role,
                               session_.eval().transaction_time(),
                               log_.began,
                               std::move(log_.settings)};
    for (Statement& statement : log_.earlier)
        request.statements.push_back(std::move(statement.recorded));
    for (const EndorsedCommit::Decision& decision : commit.decisions)
        request.shares.push_back(decision.place);
    // A node that stalls delays the commit by this long.
    using std::chrono::milliseconds, std::chrono::nanoseconds;
    const nanoseconds elapsed(system_clock().monotonic_nanos() - log_.began_nanos);
    request.timeout_ms = static_cast<std::uint32_t>(
        std::min<nanoseconds>(milliseconds(3000) * failure_timeout_scale + 4 * elapsed,
                              kEndorsementLimit) /
        milliseconds(1));
    Result<std::vector<Endorsement>> endorsements =
        session_.parts().feature<Endorsers>().collect(request, commit, session_.cancel_token());
    if (!endorsements.ok())
        return is_failpoint_armed("lie.unendorsed_commit") ? Status() : endorsements.take_error();
    TRY(failpoint("commit.endorsed", session_.cancel_token()));
    append_write(entry, {WriteEffect::kReplace,
                         std::nullopt,
                         endorsements_key(self),
                         encode_fields(*endorsements),
                         {}});
    return {};
}

}  // namespace aerolith
