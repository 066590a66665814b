#pragma once

#include <memory>
#include <vector>

#include "runtime/stack_depth.h"

namespace aerolith {

/// Destroys the descendants of a node without recursion if the stack is low. A loop can build a tree that is too deep
/// for any recursive pass. Other passes then fail with 54001, but a destructor cannot.
template <class Node>
void destroy_if_deep(std::vector<std::unique_ptr<Node>>& children) {
    if (children.empty() || check_stack_depth().ok()) return;
    while (!children.empty()) {
        const std::unique_ptr<Node> last = std::move(children.back());
        children.pop_back();
        if (!last) continue;
        for (std::unique_ptr<Node>& child : last->children) children.push_back(std::move(child));
        last->children.clear();
    }
}

}  // namespace aerolith
