#include "ddl/access/disclose.h"
#include "ddl/sharding/operator_statement.h"
#include "executor/rows/table_format.h"
#include "security/cluster_certificate.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "txn/group_service/receipts.h"
#include "txn/node/cluster_enrolment.h"
#include "txn/node/repair_groups.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<ClusterNode*> cluster_for(CatalogView& session) {
    ClusterNode* cluster = session.storage().cluster();
    if (!cluster)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "this node is not a member of a cluster")
            .hint(
                "To create a cluster from this node's data, restart it with --join and --expect.");
    return cluster;
}

Result<RaftNode> node_number(const Value& argument) {
    const std::int64_t number = argument.as<std::int64_t>();
    if (number > 0) return static_cast<RaftNode>(number);
    return error(SqlState::kInvalidParameterValue, "invalid node id {}: node ids start at 1",
                 number);
}

Result<Value> transfer_leadership(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const bool of_group = arguments.size() == 2;
    const auto group =
        of_group ? static_cast<std::uint64_t>(arguments[0].as<std::int64_t>()) : kSystemGroup;
    const RaftNode node = TRY(node_number(arguments.back()));
    return Value::boolean(
        TRY(cluster->administration().transfer_leadership(group, node, &session.cancel_token())));
}

Result<Value> drain_node(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const RaftNode node = TRY(node_number(arguments[0]));
    return Value::boolean(TRY(cluster->administration().drain_node(node, &session.cancel_token())));
}

using NodeVerb = Status (ClusterAdministration::*)(RaftNode, CancelToken*);

template <NodeVerb verb>
Result<Value> change_node(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const RaftNode node = TRY(node_number(arguments[0]));
    ClusterAdministration administration = cluster->administration();
    TRY((administration.*verb)(node, &session.cancel_token()));
    return void_value();
}

Result<Value> remove_node(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const RaftNode node = TRY(node_number(arguments[0]));
    TRY(cluster->administration().remove_node(node, &session.cancel_token(),
                                              [](const std::string&) {}));
    return void_value();
}

Result<Value> repair_lost_groups(StatementContext& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    std::set<RaftNode> lost;
    const ArrayView nodes(arguments[0].as<std::string_view>());
    for (ArrayView::Cursor each = nodes.elements(); each.next();) {
        if (each.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "the list of lost nodes must not contain nulls");
        lost.insert(TRY(node_number(
            Value::of<std::int64_t>({type_oid::kInt8}, each.datum().as<std::int64_t>()))));
    }
    TRY(repair_groups(
        *cluster, session.storage().store(), lost, session.cancel_token(),
        [&](const std::string& progress) { session.notice(Severity::kNotice, progress); }));
    return void_value();
}

Result<Value> label_node(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const RaftNode node = TRY(node_number(arguments[0]));
    const NodeLabels changes = TRY(parse_labels(arguments[1].as<std::string_view>()));
    TRY(cluster->administration().label_node(node, changes, &session.cancel_token()));
    return void_value();
}

Result<Value> replace_node_key(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    const std::string authority = TRY(system_disk().read_file(cluster->authority_file()));
    const NodeCertificate certificate =
        TRY(read_node_certificate(std::string(arguments[0].as<std::string_view>()), authority));
    TRY(cluster->administration().replace_key(certificate.node, certificate.key,
                                              &session.cancel_token()));
    return void_value();
}

Result<Value> create_join_token(CatalogView& session, const std::vector<Value>& arguments) {
    constexpr double kMicrosOfDay = 86400e6, kMaxMicros = 100 * 365 * kMicrosOfDay;
    ClusterNode* cluster = TRY(cluster_for(session));
    double micros = kMicrosOfDay / 24;
    if (!arguments.empty()) {
        const auto given = arguments[0].as<Interval>();
        micros = static_cast<double>(given.microseconds) +
                 (given.months * 30.0 + given.days) * kMicrosOfDay;
    }
    const std::int32_t uses = arguments.size() > 1 ? arguments[1].as<std::int32_t>() : 1;
    if (micros <= 0 || micros > kMaxMicros || uses < 1)
        return Error(SqlState::kInvalidParameterValue,
                     "a join token must be valid for a positive time of at most 100 years, and for "
                     "at least one use");
    return Value::text(TRY(cluster->enrolment().create_token(
        system_clock().wall_micros() + static_cast<std::int64_t>(micros),
        static_cast<std::uint32_t>(uses), session.cancel_token())));
}

template <Status (EnrolmentService::*change)(std::string_view, CancelToken&)>
Result<Value> change_enrolment(CatalogView& session, const std::vector<Value>& arguments) {
    EnrolmentService& enrolment = TRY(cluster_for(session))->enrolment();
    TRY((enrolment.*change)(arguments[0].as<std::string_view>(), session.cancel_token()));
    return void_value();
}

Result<Value> set_replication(CatalogView& session, const std::vector<Value>& arguments) {
    ClusterNode* cluster = TRY(cluster_for(session));
    TRY(cluster->administration().set_replication(arguments[0].as<std::string_view>(),
                                                  &session.cancel_token()));
    return void_value();
}

Result<Value> upgrade(CatalogView& session) {
    ClusterNode* cluster = TRY(cluster_for(session));
    TRY(cluster->administration().upgrade(&session.cancel_token()));
    return void_value();
}

Result<ClusterAdministration> administration_for_call(std::string_view function,
                                                      std::string_view id,
                                                      StatementContext& session) {
    if (!may_operate_cluster(session))
        return error(SqlState::kInsufficientPrivilege, "permission denied for function {}",
                     function)
            .hint("Connect as a superuser or as a member of pg_operate_cluster.");
    ClusterNode* cluster = TRY(cluster_for(session));
    return cluster->administration(
        is_operator_statement(session, fmt::format("SELECT aerolith.{}('{}')", function, id)));
}

Result<Value> approve_proposal(StatementContext& session, const std::vector<Value>& arguments) {
    const auto id = arguments[0].as<std::string_view>();
    ClusterAdministration administration = TRY(administration_for_call("approve", id, session));
    const std::size_t missing = TRY(administration.approve(id, &session.cancel_token()));
    return Value::of<std::int32_t>({type_oid::kInt4}, static_cast<std::int32_t>(missing));
}

Result<Value> withdraw_approval(StatementContext& session, const std::vector<Value>& arguments) {
    const auto id = arguments[0].as<std::string_view>();
    ClusterAdministration administration =
        TRY(administration_for_call("withdraw_approval", id, session));
    TRY(administration.withdraw_approval(id, &session.cancel_token()));
    return void_value();
}

Result<Value> last_commit(SessionTransaction& transaction) {
    const std::uint64_t index = transaction.last_log_index();
    if (index == 0 || index == kLoggedInCommitGroups) return Value::null({type_oid::kInt8});
    return Value::of<std::int64_t>({type_oid::kInt8}, static_cast<std::int64_t>(index));
}

/// An entry holds whole rows, also those that triggers wrote, so only a superuser gets its data. The
/// others get its hash, which is all that verification needs.
Result<Value> receipt(SessionContext& session, SessionTransaction& transaction,
                      const std::vector<Value>& arguments) {
    ClusterNode* cluster = session.storage().cluster();
    std::uint64_t index = transaction.last_log_index();
    if (!arguments.empty()) {
        cluster = TRY(cluster_for(session));
        TRY(disclose({ValueExit::kReceipt}, session));
        index = static_cast<std::uint64_t>(arguments[0].as<std::int64_t>());
    }
    if (!cluster || index == 0) return Value::null({type_oid::kJson});
    Receipt receipt = TRY(
        arguments.empty() && index == kLoggedInCommitGroups
            ? receipt_of_last_group_commit(*session.storage().transactions().rows().groups(),
                                           session.process().slot->locks(), session.cancel_token())
            : cluster->receipt(index, session.cancel_token()));
    if (!session.roles().is_superuser()) receipt.data.clear();
    return Value::of<std::string_view>({type_oid::kJson}, receipt_to_json(receipt));
}

Result<Value> read_as(CatalogView& session, const Value& given, Type type) {
    if (given.type().oid == type.oid) return given;
    return parse_typed(printed_text(given, session.format()), type, session.format());
}

/// Returns the storage key of the row with the primary key `values`. A value of another type is converted to the
/// column's type through its text form.
Result<std::string> row_key(CatalogView& session, const RelationPtr& table,
                            std::span<const Value> values) {
    const TableFormat format(table);
    if (format.has_hidden_key())
        return error(SqlState::kObjectNotInPrerequisiteState, "table \"{}\" has no primary key",
                     table->name);
    if (values.size() != table->key_columns.size())
        return error(SqlState::kInvalidParameterValue,
                     "the primary key of table \"{}\" has {} columns, not {}", table->name,
                     table->key_columns.size(), values.size());
    Chunk row;
    row.size = 1;
    for (const std::int16_t number : format.live_columns()) {
        const Type type = table->columns[static_cast<std::size_t>(number) - 1].type;
        const auto found = std::ranges::find(table->key_columns, number);
        Value value = Value::null(type);
        if (found != table->key_columns.end()) {
            const Value& given =
                values[static_cast<std::size_t>(found - table->key_columns.begin())];
            value = TRY(read_as(session, given, type));
        }
        row.columns.push_back(Vector::constant(value));
    }
    std::string key;
    format.encode_key(row, 0, 0, key);
    return key;
}

/// The proof needs the transaction's whole entry, so EXECUTE alone is not enough.
Result<Value> row_receipt(SessionContext& session, const std::vector<Value>& arguments) {
    if (!session.roles().is_superuser())
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser to get the receipt of a row");
    ClusterNode* cluster = TRY(cluster_for(session));
    const Oid oid = oid_at(arguments, 0);
    const RelationPtr table = session.catalog().relation(oid);
    if (!table || table->kind != RelationKind::kTable || table->storage == 0)
        return error(SqlState::kWrongObjectType, "relation {} is not a table that stores rows",
                     table ? "\"" + table->name + "\"" : std::to_string(oid));
    const std::string key = TRY(row_key(session, table, std::span(arguments).subspan(1)));
    const SchemaDescriptor* schema = session.catalog().schema(table->schema);
    const std::string name = (schema ? schema->name + "." : "") + table->name;
    TRY(disclose({ValueExit::kReceipt}, session));
    const Receipt receipt = TRY(cluster->row_receipt(key, name, session.cancel_token()));
    return Value::of<std::string_view>({type_oid::kJson}, receipt_to_json(receipt));
}

constexpr FunctionSpec kClusterCalls[] = {
    volatile_call<transfer_leadership>(
        15101, "aerolith.transfer_leadership(bigint) -> boolean",
        "Transfers leadership to the given node; returns false on timeout."),
    volatile_call<transfer_leadership>(
        15106, "aerolith.transfer_leadership(bigint, bigint) -> boolean",
        "Transfers leadership of a Raft group to a node; returns false on timeout."),
    volatile_call<drain_node>(15107, "aerolith.drain_node(bigint) -> boolean",
                              "Moves all leadership off a node and stops it from accepting new "
                              "connections; returns false if it still leads a group."),
    volatile_call<change_node<&ClusterAdministration::resume_node>>(
        15108, "aerolith.resume_node(bigint) -> void",
        "Returns a node that was drained with drain_node() to service."),
    volatile_call<change_node<&ClusterAdministration::quarantine_node>>(
        15109, "aerolith.quarantine_node(bigint) -> void",
        "Quarantines a node, so that the other nodes ignore its messages."),
    volatile_call<change_node<&ClusterAdministration::end_quarantine>>(
        15110, "aerolith.end_quarantine(bigint) -> void",
        "Ends the quarantine of a node, so that the other nodes accept its messages again."),
    volatile_call<label_node>(
        15112, "aerolith.label_node(bigint, text) -> void",
        "Sets a node's placement labels, such as region=eu,zone=a; an empty value "
        "removes the label."),
    volatile_call<replace_node_key>(
        15118, "aerolith.replace_node_key(text) -> void",
        "Records the key in the given PEM certificate as the key of the node that it names."),
    volatile_call<create_join_token>(
        15460, "aerolith.create_join_token() -> text",
        "Returns a token with which one node can join within an hour."),
    volatile_call<create_join_token>(
        15461, "aerolith.create_join_token(interval) -> text",
        "Returns a token with which one node can join within the given time."),
    volatile_call<create_join_token>(
        15462, "aerolith.create_join_token(interval, integer) -> text",
        "Returns a token with which the given number of nodes can join within the given time."),
    volatile_call<change_enrolment<&EnrolmentService::revoke_token>>(
        15463, "aerolith.revoke_join_token(text) -> void",
        "Revokes the join token with the given id."),
    volatile_call<change_enrolment<&EnrolmentService::adopt_authority>>(
        15464, "aerolith.adopt_authority(text) -> void",
        "Stores the given private key of the cluster's CA on all nodes, which enables join "
        "tokens."),
    volatile_call<approve_proposal>(
        15132, "aerolith.approve(text) -> integer",
        "Records this node's approval of a proposal; returns the number of missing approvals."),
    volatile_call<withdraw_approval>(15133, "aerolith.withdraw_approval(text) -> void",
                                     "Withdraws this node's approval of a proposal."),
    volatile_call<set_replication>(
        15111, "aerolith.set_replication(text) -> void",
        "Switches the cluster to another replication mode and restarts all nodes; "
        "not supported in unsigned mode."),
    volatile_call<upgrade>(
        15113, "aerolith.upgrade() -> void",
        "Completes a rolling upgrade by switching the cluster to the newest version "
        "that all its nodes support."),
    volatile_call<remove_node>(15102, "aerolith.remove_node(bigint) -> void",
                               "Moves all replicas off a node, and then removes it permanently."),
    volatile_call<change_node<&ClusterAdministration::check_stop>>(
        15114, "aerolith.check_stop(bigint) -> void",
        "Raises an error if stopping the node would make some rows unavailable."),
    volatile_call<repair_lost_groups>(
        15115, "aerolith.repair_groups(bigint[]) -> void",
        "Gives up lost nodes, and rebuilds their commit groups from surviving replicas."),
    volatile_call<last_commit>(15103, "aerolith.last_commit() -> bigint",
                               "Log position of this session's last write transaction."),
    volatile_call<receipt>(
        15104, "aerolith.receipt() -> json",
        "Receipt that proves the commit of this session's last write transaction."),
    volatile_call<receipt>(15105, "aerolith.receipt(bigint) -> json",
                           "Receipt that proves the log entry at the given position."),
    volatile_call<row_receipt>(
        15120, "aerolith.row_receipt(regclass, variadic \"any\") -> json",
        "Receipt for the transaction that last changed the row with the given key."),
};

}  // namespace

std::span<const FunctionSpec> cluster_calls() {
    return kClusterCalls;
}

}  // namespace aerolith
