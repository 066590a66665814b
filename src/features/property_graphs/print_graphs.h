#pragma once

#include "planner/from_item.h"

// The implementations of FromItem::print. Each reads the parts and values that its item's bind function records.
namespace aerolith {

void print_graph_definition(const ast::TableRef& ref, const TableRecord& table,
                            const FromItemPrinter& printer);
void print_graph_table(const ast::TableRef& ref, const TableRecord& table,
                       const FromItemPrinter& printer);

}  // namespace aerolith
