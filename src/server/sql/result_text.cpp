#include "server/sql/result_text.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "types/type.h"

namespace aerolith {

namespace {

using TextRow = std::vector<std::string_view>;

/// Returns the number of terminal columns that the longest line of `text` fills.
std::size_t terminal_width(std::string_view text) {
    static const int kUtf8 = pg_char_to_encoding("UTF8");
    std::size_t widest = 0, width = 0;
    for (std::size_t i = 0; i < text.size();
         i += static_cast<std::size_t>(PQmblenBounded(&text[i], kUtf8))) {
        width += static_cast<std::size_t>(std::max(PQdsplen(&text[i], kUtf8), 0));
        if (text[i] == '\n') width = 0;
        widest = std::max(widest, width);
    }
    return widest;
}

bool is_number_type(::Oid type) {
    using namespace type_oid;
    return type == kInt2 || type == kInt4 || type == kInt8 || type == kFloat4 || type == kFloat8 ||
           type == kNumeric || type == kOid;
}

/// A value with several lines continues below, and "+" marks each line that does.
void append_aligned_row(TextRow row, const std::vector<std::size_t>& widths, const PGresult* result,
                        bool is_header, std::string& out) {
    for (bool continues = true; std::exchange(continues, false); out += '\n') {
        for (std::size_t column = 0; column < row.size(); ++column) {
            const std::size_t end = row[column].find('\n');
            const bool has_more = end != std::string_view::npos;
            const std::string_view line = row[column].substr(0, end);
            // psql does not pad the last column below the end of its value.
            const bool has_ended = row[column].data() == nullptr;
            row[column] = has_more ? row[column].substr(end + 1) : std::string_view();
            const std::size_t space = widths[column] - terminal_width(line);
            const bool is_number = is_number_type(PQftype(result, static_cast<int>(column)));
            const std::size_t left = is_header ? space / 2 : is_number && !has_ended ? space : 0;
            out.append(column == 0 ? " " : "| ").append(left, ' ').append(line);
            if (has_more || is_header || column + 1 < row.size())
                out.append(space - left, ' ').append(has_more ? "+" : " ");
            continues |= has_more;
        }
    }
}

}  // namespace

std::string result_text(const PGresult* result, ResultLayout layout) {
    const int count = PQntuples(result), columns = PQnfields(result);
    // Row -1 is the header.
    const auto row_at = [&](int row) {
        TextRow values;
        for (int column = 0; column < columns; ++column)
            values.emplace_back(row < 0 ? PQfname(result, column)
                                        : PQgetvalue(result, row, column));
        return values;
    };
    std::vector<std::size_t> widths(static_cast<std::size_t>(columns));
    for (int row = -1; row < count && !layout.no_align; ++row)
        std::ranges::transform(widths, row_at(row), widths.begin(),
                               [](std::size_t width, std::string_view value) {
                                   return std::max(width, terminal_width(value));
                               });
    std::string out;
    for (int row = layout.tuples_only ? 0 : -1; row < count && columns > 0; ++row) {
        if (layout.no_align) {
            out += fmt::format("{}\n", fmt::join(row_at(row), "|"));
            continue;
        }
        append_aligned_row(row_at(row), widths, result, row < 0, out);
        for (std::size_t column = 0; row < 0 && column < widths.size(); ++column)
            out.append(widths[column] + 2, '-') += column + 1 < widths.size() ? '+' : '\n';
    }
    if (!layout.tuples_only) out += fmt::format("({} row{})\n", count, count == 1 ? "" : "s");
    return layout.no_align ? out : out + '\n';
}

}  // namespace aerolith
