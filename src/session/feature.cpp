#include "session/feature.h"

#include "copy/file_format.h"
#include "extensions/extensions.h"
#include "functions/families.h"
#include "session/monitor/cluster_sessions.h"

namespace aerolith {

static std::vector<Feature>& feature_list() {
    static auto* const list = new std::vector<Feature>;
    return *list;
}

void install_feature(Feature feature) {
    std::ranges::copy(feature.functions, std::back_inserter(added_families().scalars));
    std::ranges::copy(feature.set_functions, std::back_inserter(added_families().sets));
    std::ranges::copy(feature.extensions, std::back_inserter(added_extensions()));
    std::ranges::copy(feature.index_methods, std::back_inserter(index_methods()));
    std::ranges::copy(feature.languages, std::back_inserter(installed_languages()));
    std::ranges::copy(feature.call_macros, std::back_inserter(call_macros()));
    std::ranges::copy(feature.file_formats, std::back_inserter(file_formats()));
    std::ranges::copy(feature.from_items, std::back_inserter(from_items()));
    feature_list().push_back(std::move(feature));
}

std::span<const Feature> installed_features() {
    return feature_list();
}

const FeatureStatement* find_feature_statement(ast::StatementKind kind) {
    for (const Feature& feature : installed_features())
        for (const FeatureStatement& statement : feature.statements)
            if (statement.kind == kind) return &statement;
    return nullptr;
}

std::string NodeService::request(std::string_view body) const {
    return fmt::format("{}{}:{}", static_cast<char>(SessionRequest::kNodeService), name, body);
}

Result<std::string> serve_node_service(std::uint64_t caller, std::string_view request,
                                       Instance::Parts& node) {
    const std::string_view name = request.substr(0, request.find(':'));
    for (const Feature& feature : installed_features())
        for (const NodeService& service : feature.node_services) {
            if (service.name != name || name.size() == request.size()) continue;
            if (request.size() > service.max_request_bytes)
                return error(SqlState::kProgramLimitExceeded,
                             "a request to the service \"{}\" of another node is too long", name);
            return service.serve(caller, request.substr(name.size() + 1), node);
        }
    return error(SqlState::kProtocolViolation, "another node has called an unknown service");
}

}  // namespace aerolith
