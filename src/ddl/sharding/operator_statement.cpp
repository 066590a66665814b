#include "ddl/sharding/operator_statement.h"

#include <cctype>

#include "catalog/predefined_roles.h"
#include "ddl/access/authorize.h"
#include "ddl/statement_context.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

static std::string without_case_and_spaces(std::string_view text) {
    std::string plain;
    for (const char each : text) {
        const auto c = static_cast<unsigned char>(each);
        if (!std::isspace(c)) plain += static_cast<char>(std::tolower(c));
    }
    return plain;
}

bool may_operate_cluster(CatalogView& context) {
    return authority_of(context).acts_as(context.current_role(), kOperateClusterRole);
}

bool is_operator_statement(StatementContext& context, std::string_view start) {
    return may_operate_cluster(context) && without_case_and_spaces(context.local_client_statement())
                                               .starts_with(without_case_and_spaces(start));
}

static bool distrusts_superusers(CatalogView& context) {
    const ClusterNode* cluster = context.storage().cluster();
    return cluster && cluster->replica().replication() == ReplicationMode::kByzantine;
}

Status check_host_access(std::string_view action, CatalogView& context) {
    if (!distrusts_superusers(context)) return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} in byzantine mode",
                 action)
        .detail("A superuser of another organization could use that to reach this node's keys.");
}

Status check_host_command(std::string_view command, StatementContext& context) {
    if (!distrusts_superusers(context) || is_operator_statement(context, command)) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "only this node's operator can use its files with {} in byzantine mode", command)
        .hint(fmt::format("Connect as a superuser through the node's Unix socket, and send a "
                          "query that begins with {}.",
                          command));
}

}  // namespace aerolith
