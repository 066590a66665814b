#include "session/session_eval.h"

#include "catalog/authority.h"

#include <openssl/rand.h>

#include "catalog/cold_rows.h"
#include "catalog/foreign_tables.h"
#include "catalog/native_code.h"
#include "catalog/object_lookup.h"
#include "catalog/text_search.h"
#include "catalog/toast_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/names.h"
#include "executor/rows/table_format.h"
#include "executor/triggers/trigger_batch.h"
#include "planner/hints/plan_hints.h"
#include "runtime/fiber.h"
#include "runtime/pacing.h"
#include "session/backend/backend.h"
#include "session/feature.h"
#include "session/names.h"
#include "session/routines/class_calls.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "session/state/stored_text.h"
#include "txn/node/cluster_node.h"
#include "txn/rows/row_locator.h"
#include "types/datetime/epoch.h"
#include "types/text/qualified_name.h"

namespace aerolith {
namespace {

/// Returns nullopt if the sequence is exhausted. `calls` are known to follow, including this one.
Result<std::optional<std::int64_t>> next_of_batch(TriggerBatch& batch, SequenceId id,
                                                  SequenceOptions options, std::size_t calls,
                                                  SequenceManager& sequences) {
    // A trigger that inserts only sometimes leaves a gap of at most this multiple of its values.
    constexpr std::int64_t kGrowth = 3, kMaxBlock = 4096;
    TriggerBatch::Block& block = batch.blocks[id];
    if (block.left > 0) {
        --block.left;
        block.last += block.increment;
    } else {
        options.cache = std::max({std::min({batch.is_certain ? kMaxBlock : block.used * kGrowth,
                                            batch.events_left, kMaxBlock}),
                                  static_cast<std::int64_t>(calls), std::int64_t{1}});
        const std::optional<SequenceValues> values = TRY(sequences.take(id, options));
        if (!values) return std::optional<std::int64_t>();
        block = {values->first, options.increment, values->count - 1, block.used};
    }
    ++block.used;
    return std::optional(block.last);
}

Result<std::int64_t> recorded_value(Oid sequence, Backend& session, const auto& read) {
    StatementRecorder* recorder = session.process().recorder;
    return recorder ? recorder->sequence_value(sequence, read) : read();
}

}  // namespace

SessionEval::SessionEval(Backend& session) : session_(session), names_(make_object_names(session)) {
    set_class_calls(session.process().meter,
                    make_class_calls(session, session.transaction_state()));
}

SessionEval::~SessionEval() {
    set_class_calls(session_.process().meter, nullptr);
    ObjectNames::detach(*format_);
}

void SessionEval::set_format(const FormatSettings* format) {
    format_ = format;
    ObjectNames::attach(*format, *names_);
}

std::int64_t SessionEval::clock_time() {
    return system_clock().wall_micros() - kUnixMicrosAt2000;
}

SessionEval::Away::Away(SessionEval& eval, FiberExecutor& pool)
    : eval_(eval), outer_(std::exchange(eval.pool_, &pool)) {
    if (Fiber* fiber = Fiber::current()) fiber->leave_loop(pool);
}

SessionEval::Away::~Away() {
    if (!outer_) eval_.return_home();
    eval_.pool_ = outer_;
}

Status SessionEval::check_interrupts() {
    // Parallel workers, which have no fiber, must not read `pool_`.
    TRY(pace_statement(Fiber::current() ? pool_ : nullptr));
    return session_.cancel_token().check();
}

void SessionEval::return_home() {
    Fiber* fiber = Fiber::current();
    if (pool_ && fiber && &fiber->executor() != &session_.process().executor)
        fiber->move_to(session_.process().executor);
}

Status SessionEval::sleep(double seconds) {
    if (!(seconds > 0)) return {};
    Event never;
    auto nanos = std::chrono::nanoseconds(static_cast<std::int64_t>(std::min(seconds, 1e9) * 1e9));
    const Waiting waiting(WaitEvent::kSleep);
    if (wait(never, Deadline::after(nanos), &session_.cancel_token()) == WaitResult::kCancelled)
        return session_.cancel_token().check();
    return {};
}

std::string SessionEval::role_name(Oid oid) {
    const RoleDescriptor* role = session_.catalog().role(oid);
    // The login name would make a dropped role pass the policies of another role.
    return role ? role->name : fmt::format("unknown (OID={})", oid);
}

std::string SessionEval::current_user() {
    return role_name(session_.current_role());
}
std::string SessionEval::session_user() {
    return role_name(session_.session_role());
}

Status SessionEval::require(const RelationDescriptor& sequence, Privileges any) {
    AccessChecker authority(session_.catalog(), session_.database());
    if (authority.on(session_.current_role(), sequence) & any) return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied for sequence {}",
                 sequence.name);
}

std::string SessionEval::current_database() {
    return session_.process().options.database;
}
std::int32_t SessionEval::backend_pid() {
    return session_.process().id;
}

std::size_t SessionEval::other_nodes() {
    const ClusterNode* cluster = session_.storage().cluster();
    return cluster ? cluster->scan_helpers().size() : 0;
}

std::vector<std::string> SessionEval::search_path(bool implicit) {
    std::vector<std::string> names;
    const std::vector<Oid>& path = session_.search_path();
    for (std::size_t i = implicit ? 0 : session_.catalog_state().implied_schemas(); i < path.size();
         ++i) {
        if (const SchemaDescriptor* schema = session_.catalog().schema(path[i]))
            names.push_back(schema->name);
    }
    return names;
}

Result<RelationPtr> SessionEval::sequence(Oid oid) {
    RelationPtr relation = session_.catalog().relation(oid);
    if (!relation)
        return error(SqlState::kUndefinedTable, "relation with OID {} does not exist", oid);
    if (relation->kind != RelationKind::kSequence)
        return error(SqlState::kWrongObjectType, "\"{}\" is not a sequence", relation->name);
    return relation;
}

Result<RelationPtr> SessionEval::locked_sequence(Oid oid) {
    TRY(sequence(oid));
    const Transaction::RelationToLock lock{oid, RelationLockMode::kRowExclusive};
    TRY(session_.transaction().hold_relations({&lock, 1}));
    RelationPtr relation = TRY(session_.catalog_state().newest_relation(oid));
    if (!relation)
        return error(SqlState::kUndefinedTable, "relation with OID {} does not exist", oid);
    return relation;
}

Result<std::int64_t> SessionEval::nextval(Oid oid) {
    TRY(require(*TRY(sequence(oid)), privilege::kUsage | privilege::kUpdate));
    return next_identity(oid);
}

Result<std::int64_t> SessionEval::next_identity(Oid oid) {
    RelationPtr relation = TRY(locked_sequence(oid));
    if (!relation->temporary) TRY(require_writable("nextval()", session_));
    return recorded_value(oid, session_, [&] { return advance(relation); });
}

Result<std::int64_t> SessionEval::advance(const RelationPtr& relation) {
    const Oid oid = relation->oid;
    SequenceId id{oid, relation->sequence->generation};
    SequenceOptions options = options_of(*relation->sequence);
    if (TriggerBatch* batch = session_.internal_queries().trigger_batch;
        batch && session_.storage().cluster() && options.cache == 1 && !options.cycle) {
        if (const std::optional<std::int64_t> value = TRY(next_of_batch(
                *batch, id, options, sequence_calls_, session_.storage().sequences()))) {
            if (sequence_calls_ > 1) --sequence_calls_;
            session_.sequence_cache().set_current(last_sequence_ = oid, *value);
            return *value;
        }
    }
    // Whole multiples of CACHE leave the sequence where single calls would.
    const auto calls = static_cast<std::int64_t>(sequence_calls_);
    if (calls > options.cache && !options.cycle)
        options.cache *= (calls + options.cache - 1) / options.cache;
    if (sequence_calls_ > 1) --sequence_calls_;
    const std::int64_t value = TRY(session_.storage().sequences().nextval(
        session_.sequence_cache(), id, options, relation->name));
    last_sequence_ = oid;
    return value;
}

Result<std::int64_t> SessionEval::currval(Oid oid) {
    RelationPtr relation = TRY(sequence(oid));
    TRY(require(*relation, privilege::kUsage | privilege::kSelect));
    return recorded_value(oid, session_, [&]() -> Result<std::int64_t> {
        if (const auto current = session_.sequence_cache().current(oid)) return *current;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "currval of sequence \"{}\" is not yet defined in this session",
                     relation->name);
    });
}

Result<std::int64_t> SessionEval::lastval() {
    return recorded_value(kInvalidOid, session_, [&]() -> Result<std::int64_t> {
        const RelationPtr relation = session_.catalog().relation(last_sequence_);
        if (const auto last = session_.sequence_cache().last(); last && relation) {
            TRY(require(*relation, privilege::kUsage | privilege::kSelect));
            return *last;
        }
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "lastval is not yet defined in this session");
    });
}

Result<std::int64_t> SessionEval::setval(Oid oid, std::int64_t value, bool is_called) {
    if (TriggerBatch* batch = session_.internal_queries().trigger_batch) batch->blocks.clear();
    TRY(require(*TRY(sequence(oid)), privilege::kUpdate));
    RelationPtr relation = TRY(locked_sequence(oid));
    if (!relation->temporary) TRY(require_writable("setval()", session_));
    SequenceId id{oid, relation->sequence->generation};
    TRY(session_.storage().sequences().setval(session_.sequence_cache(), id,
                                              options_of(*relation->sequence), value, is_called,
                                              relation->name));
    return value;
}

std::string SessionEval::relation_name(Oid oid) {
    return shown_names(session_).relation(oid);
}

Result<Oid> SessionEval::relation_oid(std::string_view text) {
    std::vector<std::string> parts =
        TRY(split_name(text, NameKind::kRelation, session_.database_name()));
    const Catalog& catalog = session_.catalog();
    auto in_schema = [&](Oid schema, const std::string& name) -> Oid {
        if (RelationPtr relation = catalog.find_relation(schema, name)) return relation->oid;
        if (schema == kToastSchema)
            if (const ToastRelation toast = find_toast(name, catalog)) return toast.oid();
        for (const Catalog* among : {&catalog, &VirtualTables::keys()})
            if (const IndexDescriptor* index = among->find_index(schema, name).index)
                return index->oid;
        if (const TypePtr type = catalog.types().find(schema, name); type && type->kind == 'c')
            return type->relation;
        const SchemaDescriptor* descriptor = catalog.schema(schema);
        const VirtualTable* table =
            descriptor ? VirtualTables::find(descriptor->name, name) : nullptr;
        return table ? table->oid : kInvalidOid;
    };
    if (parts.size() >= 2) {
        const std::string& written = parts[parts.size() - 2];
        TRY(require_schema_usage(written, session_));
        const SchemaDescriptor* schema = find_qualifier(written, session_);
        if (Oid found = schema ? in_schema(schema->oid, parts.back()) : kInvalidOid) return found;
        return error(SqlState::kUndefinedTable, "relation \"{}.{}\" does not exist", written,
                     parts.back());
    }
    for (Oid schema : session_.search_path()) {
        if (Oid found = in_schema(schema, parts.back())) return found;
    }
    return error(SqlState::kUndefinedTable, "relation \"{}\" does not exist", parts.back());
}

std::string SessionEval::schema_name(Oid oid) {
    const SchemaDescriptor* schema = session_.catalog().schema(oid);
    return schema ? schema->name : std::string();
}

Result<Oid> SessionEval::role_oid(std::string_view name) {
    const RoleDescriptor* role = session_.catalog().find_role(name);
    return role ? role->oid : kInvalidOid;
}

Result<bool> SessionEval::has_user_parser(const std::vector<Value>& oid_or_name) {
    const Catalog& catalog = session_.catalog();
    const auto& parsers = catalog.objects<TextParserDescriptor>();
    if (oid_or_name.size() == 1) return parsers.find(oid_at(oid_or_name, 0)) != nullptr;
    const auto qualifier = oid_or_name[0].as<std::string_view>();
    const auto name = oid_or_name[1].as<std::string_view>();
    if (qualifier.empty())
        return find_on_path<TextParserDescriptor>(name, session_.search_path(), catalog) != nullptr;
    const SchemaDescriptor* schema = find_qualifier(qualifier, session_);
    if (schema) TRY(require_schema_usage(qualifier, session_));
    return schema && parsers.find(schema->oid, name);
}

double SessionEval::remote_row_fraction(std::uint32_t index) {
    return remote_fraction(session_.storage().transactions().rows(),
                           KeySpan::of_prefix(index_prefix(index)));
}

Result<std::string> SessionEval::reset_setting(std::string_view name, bool is_local) {
    Settings& settings = session_.settings();
    const SettingSpec* spec = settings.find_or_declare(name);
    if (!spec)
        return error(SqlState::kUndefinedObject, "unrecognized configuration parameter \"{}\"",
                     name);
    std::string shown = TRY(set_setting(name, settings.initial_value(*spec), is_local));
    if (!is_local) TRY(settings.reset(*spec));
    return shown;
}

Status SessionEval::before_volatile_call(std::string_view name) {
    StatementRecorder* recorder = session_.process().recorder;
    return recorder ? recorder->before_volatile_call(name) : Status();
}
Status SessionEval::call_routine(const Routine& routine, std::span<const Vector> arguments,
                                 std::size_t count, Vector& out) {
    return session_.routines().call(routine, arguments, count, out);
}
Result<std::unique_ptr<SetSource>> SessionEval::open_routine(const Routine& routine,
                                                             std::span<const Value> arguments) {
    if (const bool is_foreign = &routine == &foreign_scan_routine();
        is_foreign || &routine == &cold_scan_routine()) {
        const auto scan = find_feature_part(is_foreign ? &Feature::scan_foreign_table
                                                       : &Feature::scan_cold_table);
        if (!scan) return not_supported(is_foreign ? "access to foreign data" : "the cold tier");
        return scan(session_, arguments);
    }
    return session_.routines().open(routine, arguments);
}
Result<bool> SessionEval::read_query(std::string_view sql, std::span<const Oid> columns,
                                     const std::function<Status(const Chunk&)>& each) {
    return session_.routines().sql().read(sql, columns, each);
}
Result<fts::ConfigurationPtr> SessionEval::text_search_configuration(Oid oid) {
    return load_configuration(oid, session_.catalog(), *this);
}
Result<fts::DictionaryPtr> SessionEval::text_search_dictionary(Oid oid) {
    return load_dictionary(oid, session_.catalog(), *this);
}
Status SessionEval::check_domain(Oid domain, const Vector& values, std::size_t count) {
    return session_.routines().check_domain(domain, values, count);
}
bool SessionEval::may_show(Oid relation, std::span<const std::int16_t> columns) {
    // Unless the statement changes stored rows, the values are its own.
    Concealment& concealment = session_.concealment();
    return concealment.changes_stored_rows() ? concealment.admits_detail(relation, columns)
                                             : session_.roles().may_show(relation, columns);
}

Result<std::string> SessionEval::setting(std::string_view name, bool missing_ok) {
    if (planning_hints)
        for (const Hint& hint : planning_hints->all)
            if (hint.kind == Hint::Kind::kSet && hint.names[0] == name) return hint.names[1];
    const SettingSpec* spec = session_.settings().find(name);
    if (spec) return session_.roles().shown_setting(*spec);
    if (missing_ok) return std::string();
    return error(SqlState::kUndefinedObject, "unrecognized configuration parameter \"{}\"", name);
}

Result<std::string> SessionEval::set_setting(std::string_view name, std::string_view value,
                                             bool is_local) {
    const SettingSpec* spec = TRY(session_.settings().get_or_declare(name));
    return_home();
    TRY(session_.settings().set(*spec, value, is_local));
    return session_.settings().show(*spec);
}

double SessionEval::random() {
    return generator_.next();
}
void SessionEval::seed_random(double seed) {
    const auto whole = static_cast<std::int64_t>(seed * (0x1p52 - 1));
    generator_ = RandomGenerator(static_cast<std::uint64_t>(whole));
}

Uuid SessionEval::random_uuid() {
    Uuid uuid;
    RAND_bytes(uuid.bytes.data(), static_cast<int>(uuid.bytes.size()));
    uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0F) | 0x40);
    uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3F) | 0x80);
    return session_.process().recorder ? session_.process().recorder->random_uuid(uuid) : uuid;
}

void SessionEval::notice(Diagnostic diagnostic) {
    return_home();
    session_.notice(std::move(diagnostic));
}

}  // namespace aerolith
