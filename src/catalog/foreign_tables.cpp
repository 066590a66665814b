#include "catalog/foreign_tables.h"

#include "catalog/native_code.h"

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

const Routine& foreign_scan_routine() {
    static const RoutinePtr routine = [] {
        FunctionDescriptor function;
        function.name = "foreign_scan";
        function.language = kNativeLanguage;
        function.parameters = {{"", type_oid::kOid}, {"", type_oid::kOid}};
        function.result = type_oid::kRecord;
        function.returns_set = true;
        function.volatility = 's';
        return std::make_shared<Routine>(std::move(function));
    }();
    return *routine;
}

}  // namespace aerolith
