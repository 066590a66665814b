#include "api/rest/select_parser.h"

#include "api/rest/scanner.h"

namespace aerolith::api::rest {
namespace {

Result<SelectItem> read_item(Scanner& in, std::size_t depth);

Result<std::string> read_cast(Scanner& in) {
    if (!in.accept("::")) return "";
    return in.name();
}

Result<std::string> read_aggregate(Scanner& in) {
    for (const char* name : {"count", "sum", "avg", "min", "max"}) {
        if (!in.accept(name)) continue;
        TRY(in.expect("()"));
        return name;
    }
    return in.unexpected("count(), sum(), avg(), min() or max()");
}

Status read_embedded(Scanner& in, std::size_t depth, SelectItem& item) {
    item.kind = SelectItem::Kind::kEmbedded;
    while (in.accept("!")) {
        const Scanner start = in;
        std::string word = TRY(in.name());
        if (word == "inner" || word == "left")
            item.is_inner = word == "inner";
        else if (item.hint.empty())
            item.hint = std::move(word);
        else
            return start.unexpected("\"inner\" or \"left\"");
    }
    TRY(in.expect("("));
    if (in.accept(")")) return {};
    do {
        item.selection.items.push_back(TRY(read_item(in, depth + 1)));
    } while (in.accept(","));
    return in.expect(")");
}

Result<SelectItem> read_item(Scanner& in, std::size_t depth) {
    TRY(in.check_depth(depth));
    SelectItem item;
    if (in.accept("*")) return item;
    const auto follows = [&](std::string_view token) { return Scanner(in).accept(token); };
    item.kind = SelectItem::Kind::kField;
    item.is_spread = in.accept("...");
    item.field = TRY(in.field());
    if (item.field.path.empty() && !follows("::") && in.accept(":")) {
        item.alias = std::move(item.field.name);
        item.field = TRY(in.field());
    }
    if (item.is_spread && !item.field.path.empty())
        return in.unexpected("a resource without a JSON path");
    if (item.field.path.empty() && !item.is_spread && item.field.name == "count" &&
        in.accept("()")) {
        std::swap(item.aggregate, item.field.name);
    } else if (item.field.path.empty() && (item.is_spread || follows("!") || follows("("))) {
        TRY(read_embedded(in, depth, item));
    } else {
        item.cast = TRY(read_cast(in));
        if (in.accept(".")) item.aggregate = TRY(read_aggregate(in));
    }
    if (!item.aggregate.empty()) item.aggregate_cast = TRY(read_cast(in));
    return item;
}

Result<OrderTerm> read_order_term(Scanner& in) {
    OrderTerm term;
    term.field = TRY(in.field());
    if (term.field.path.empty() && in.accept("(")) {
        term.resource = std::move(term.field.name);
        term.field = TRY(in.field());
        TRY(in.expect(")"));
    }
    term.is_descending = !in.accept(".asc") && in.accept(".desc");
    if (in.accept(".nullsfirst"))
        term.nulls_first = true;
    else if (in.accept(".nullslast"))
        term.nulls_first = false;
    if (in.accept(".")) return in.unexpected("\"asc\", \"desc\", \"nullsfirst\" or \"nullslast\"");
    return term;
}

template <class Item>
Result<std::vector<Item>> read_all(Scanner in, Result<Item> (*read)(Scanner&)) {
    std::vector<Item> items;
    do {
        items.push_back(TRY(read(in)));
    } while (in.accept(","));
    TRY(in.expect_end());
    return items;
}

}  // namespace

Result<std::vector<SelectItem>> parse_select(std::string_view text) {
    return read_all<SelectItem>({"select parameter", text},
                                [](Scanner& in) { return read_item(in, 1); });
}

Result<std::vector<OrderTerm>> parse_order(std::string_view text) {
    return read_all<OrderTerm>({"order", text}, read_order_term);
}

Result<std::vector<std::string>> parse_names(std::string_view text) {
    return read_all<std::string>({"columns parameter", text},
                                 [](Scanner& in) { return in.name(); });
}

}  // namespace aerolith::api::rest
