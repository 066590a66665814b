#include "api/sessions/text_client.h"

#include "api/core/fibers.h"
#include "api/sessions/sql_session.h"
#include "common/number_spelling.h"
#include "types/type_info.h"

namespace aerolith::api {

Status TextClient::send_rows(const Chunk& rows, std::span<const ValueFormat>) {
    if (!each_row || !*each_row) return {};
    // A handler may move the fiber to its connection's thread, while the statement expects to stay on its own.
    struct Return {
        FiberExecutor& executor;
        ~Return() { return_to(executor); }
    } const on_exit{Fiber::current()->executor()};
    Fiber::current()->leave_loop(session_.workers());
    Status printed = print_rows(rows);
    has_handler_failed_ = !printed.ok();
    return printed;
}

Status TextClient::print_rows(const Chunk& rows) {
    struct Column {
        VectorView view;
        const TypeInfo* type;
        std::string text;
    };
    std::vector<Column> columns;
    columns.reserve(rows.columns.size());
    for (const Vector& column : rows.columns)
        columns.push_back({column.view(), &type_info(column.type().oid), {}});
    const FormatSettings& format = session_.session().format();
    std::vector<std::optional<std::string_view>> values(columns.size());
    for (std::size_t row = 0; row < rows.size; ++row) {
        for (std::size_t number = 0; number < columns.size(); ++number) {
            Column& column = columns[number];
            const std::size_t at = column.view.index(row);
            values[number].reset();
            if (column.view.nulls && column.view.is_null_at(at)) continue;
            column.text.clear();
            dispatch_physical(column.type->physical, [&]<class T>() {
                column.type->print(Datum::of(column.view.get_at<T>(at)), format, column.text);
            });
            values[number] = column.text;
        }
        TRY((*each_row)(values));
    }
    return {};
}

Status TextClient::complete(std::string_view tag) {
    row_count = number_or_zero<std::uint64_t>(tag.substr(tag.rfind(' ') + 1));
    return {};
}

}  // namespace aerolith::api
