#include "catalog/foreign_tables.h"

#include "catalog/native_code.h"
#include "functions/text/text_functions.h"
#include "types/boolean/boolean.h"

namespace aerolith {

ForeignHandler handler_of_server(Oid server, const Catalog& catalog) {
    const ForeignWrapperDescriptor& wrapper = wrapper_of_server(server, catalog);
    const auto is_native = [&](Oid function, std::string_view name) {
        const RoutinePtr routine = catalog.routines().find(function);
        return routine && routine->native && routine->native->name() == name;
    };
    if (is_native(wrapper.handler, "postgres_fdw_handler") &&
        is_native(wrapper.validator, "postgres_fdw_validator"))
        return ForeignHandler::kPostgres;
    if (is_native(wrapper.handler, "file_fdw_handler") &&
        is_native(wrapper.validator, "file_fdw_validator"))
        return ForeignHandler::kFile;
    return ForeignHandler::kNone;
}

Error foreign_access_error(std::string_view operation, Oid server, const Catalog& catalog) {
    if (handler_of_server(server, catalog) != ForeignHandler::kNone)
        return not_supported(operation);
    if (wrapper_of_server(server, catalog).handler != kInvalidOid)
        return not_supported("using a foreign-data wrapper without the validator of its handler")
            .hint("Use ALTER FOREIGN DATA WRAPPER ... VALIDATOR.");
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "foreign-data wrapper \"{}\" has no handler",
                 wrapper_of_server(server, catalog).name);
}

std::string_view foreign_option(const std::vector<std::string>& stored, std::string_view name,
                                std::string_view fallback) {
    for (const std::string_view option : stored)
        if (option.starts_with(name) && option.substr(name.size()).starts_with('='))
            return option.substr(name.size() + 1);
    return fallback;
}

std::string_view table_or_server_option(const RelationDescriptor& table, std::string_view name,
                                        std::string_view fallback, const Catalog& catalog) {
    const auto server = catalog.objects<ForeignServerDescriptor>().find(table.server);
    return foreign_option(table.options, name, foreign_option(server->options, name, fallback));
}

std::string remote_table_name(const RelationDescriptor& table, const Catalog& catalog) {
    const std::string& schema = catalog.schema(table.schema)->name;
    return quoted_name(foreign_option(table.options, "schema_name", schema)) + '.' +
           quoted_name(foreign_option(table.options, "table_name", table.name));
}

std::string remote_column_name(const ColumnDescriptor& column) {
    return quoted_name(foreign_option(column.foreign_options, "column_name", column.name));
}

Status check_foreign_change(const RelationDescriptor& table, std::uint8_t event,
                            const Catalog& catalog) {
    using Words = std::pair<std::string_view, std::string_view>;
    const bool truncates = event == TriggerDescriptor::kTruncate;
    const auto [verb, noun] =
        truncates                             ? Words("truncate", "truncates")
        : event == TriggerDescriptor::kInsert ? Words("insert into", "inserts")
        : event == TriggerDescriptor::kUpdate ? Words("update", "updates")
                                              : Words("delete from", "deletes");
    const ForeignHandler handler = handler_of_server(table.server, catalog);
    if (handler == ForeignHandler::kNone) return foreign_access_error({}, table.server, catalog);
    if (handler == ForeignHandler::kFile)
        return error(SqlState::kFeatureNotSupported, "cannot {} foreign table \"{}\"", verb,
                     table.name);
    const std::string_view option = truncates ? "truncatable" : "updatable";
    if (parse_boolean_word(table_or_server_option(table, option, "true", catalog)).value_or(true))
        return {};
    return error(SqlState::kObjectNotInPrerequisiteState, "foreign table \"{}\" does not allow {}",
                 table.name, noun);
}

std::vector<Value> ForeignCall::arguments() const {
    const auto oid = [](Oid value) {
        return Value::of({type_oid::kOid}, static_cast<std::int32_t>(value));
    };
    return {oid(server), oid(table), oid(role), Value::boolean(writes), Value::text(sql)};
}

const Routine& foreign_scan_routine() {
    static const RoutinePtr routine = [] {
        FunctionDescriptor function;
        function.name = "foreign_scan";
        function.language = kNativeLanguage;
        for (const Value& argument : ForeignCall().arguments())
            function.parameters.push_back({"", argument.type().oid});
        function.result = type_oid::kRecord;
        function.returns_set = true;
        function.volatility = 's';
        return std::make_shared<Routine>(std::move(function));
    }();
    return *routine;
}

}  // namespace aerolith
