#include "ddl/tables/view_options.h"

#include "ddl/tables/storage_clauses.h"
#include "planner/bind/views/simple_view.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Result<std::string> view_option_value(const ast::Option& option) {
    std::string value = option_text(option), unused;
    if (option.name == "check_option") {
        for (const char* known : {"local", "cascaded"})
            if (equals_ignoring_case(value, known)) return std::string(known);
        return invalid_enum_option("check_option", value, R"("local" and "cascaded")");
    }
    if (option.name != "security_barrier" && option.name != "security_invoker")
        return error(SqlState::kInvalidParameterValue, "unrecognized parameter \"{}\"",
                     option.name);
    if (type_info(type_oid::kBool).parse(value, -1, {}, unused).ok()) return value;
    return error(SqlState::kInvalidParameterValue, "invalid value for boolean option \"{}\": {}",
                 option.name, value);
}

}  // namespace

Status change_view_options(RelationDescriptor& view, ast::List<ast::Option> options, bool resets,
                           StatementContext& context) {
    if (resets) TRY(check_reset(options));
    for (const ast::Option& option : options) {
        erase_option(view.options, option.name);
        if (!resets)
            view.options.push_back(
                fmt::format("{}={}", option.name, TRY(view_option_value(option))));
    }
    if (view.option("check_option").empty()) return {};
    const std::string_view obstacle =
        TRY(SimpleView::of(view, context.bind_environment())).obstacle;
    if (obstacle.empty()) return {};
    return Error(SqlState::kFeatureNotSupported,
                 "WITH CHECK OPTION is supported only on automatically updatable views")
        .hint(fmt::format("Views {} are not automatically updatable.", obstacle));
}

}  // namespace aerolith
