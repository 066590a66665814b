#include "api/rest/page.h"

#include "api/rest/text.h"
#include "types/type.h"

namespace aerolith::api::rest {
namespace {

constexpr std::size_t kMaxBodyMegabytes = 64;

std::string csv_header(std::span<const std::string> names) {
    std::string line;
    for (const std::string& name : names) {
        if (!line.empty()) line += ',';
        // CSV quotes a field as SQL quotes a name.
        line += name.find_first_of(",\"\r\n") == name.npos ? name : Sql().name(name).text();
    }
    return line;
}

void decode_hex(std::string& text) {
    for (std::size_t at = 0; at + 1 < text.size(); at += 2) {
        unsigned char byte = 0;
        std::from_chars(&text[at], &text[at] + 2, byte, 16);
        text[at / 2] = static_cast<char>(byte);
    }
    text.resize(text.size() / 2);
}

Status read_rows(SqlSession& session, const Statement& statement, std::string_view separator,
                 Page& page) {
    std::optional<std::int64_t> total, affected;
    const std::uint64_t count = TRY(session.execute(statement.sql, [&](RowView row) -> Status {
        if (statement.yield == Statement::Yield::kNothing) return {};  // a rule may return rows
        if (row.size() == 3) {
            total = exact_number(row[1].value_or(""));
            affected = exact_number(row[2].value_or(""));
        }
        if (!row[0]) return {};
        if (page.body.size() + row[0]->size() > kMaxBodyMegabytes << 20)
            return error(SqlState::kProgramLimitExceeded, "the response is larger than {} MB",
                         kMaxBodyMegabytes)
                .hint(
                    "Request fewer rows with the parameter limit, or fewer columns with the "
                    "parameter select.");
        if (statement.yield == Statement::Yield::kRows) {
            page.body.append(page.rows++ == 0 ? "" : separator).append(*row[0]);
            return {};
        }
        const std::size_t colon = row[0]->find(':');
        page.rows = exact_number(row[0]->substr(0, colon)).value_or(0);
        if (colon != std::string_view::npos) page.body = row[0]->substr(colon + 1);
        return {};
    }));
    if (statement.yield == Statement::Yield::kNothing) page.rows = static_cast<std::int64_t>(count);
    page.total = total.value_or(page.rows);
    page.affected = affected.value_or(page.rows);
    page.is_estimate = !statement.estimate.empty() && (!total || *total > kMaxExactEstimate);
    return {};
}

Result<std::int64_t> planned_rows(SqlSession& session, const Sql& explain) {
    const std::optional<std::string> text = TRY(session.value(explain));
    const Json plans = TRY(parse_json(*text));
    return exact_number(find_member(*find_member(plans.items[0], "Plan"), "Plan Rows")->text)
        .value_or(INT64_MAX);
}

}  // namespace

Result<Page> fetch_page(SqlSession& session, const Operation& operation,
                        const Statement& statement) {
    using Format = Representation::Format;
    Format format = operation.representation.format;
    if (operation.returns_location() ||
        (format == Format::kJson && operation.function && !operation.function->returns_set))
        format = Format::kObject;
    Page page;
    if (format == Format::kJson) page.body = "[";
    if (format == Format::kGeoJson) page.body = R"({"type": "FeatureCollection", "features": [)";
    if (format == Format::kCsv) page.body = csv_header(statement.column_names) + '\n';
    TRY(read_rows(session, statement,
                  format == Format::kCsv   ? "\n"
                  : format == Format::kRaw ? ""
                                           : ",",
                  page));
    if (format == Format::kJson) page.body += ']';
    if (format == Format::kGeoJson) page.body += "]}";
    if (format == Format::kObject && page.rows == 0) page.body = "null";
    if (format == Format::kRaw && operation.representation.handler.result->base == type_oid::kBytea)
        decode_hex(page.body);
    if (page.is_estimate) {
        const std::int64_t planned = TRY(planned_rows(session, statement.estimate));
        const std::int64_t seen =
            page.rows == 0 ? 0 : operation.query.root.range.offset + page.rows;
        page.total = std::max({page.total, planned, seen});
    }
    return page;
}

}  // namespace aerolith::api::rest
