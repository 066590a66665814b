// random_migrations and random_privileges, which differ only in their grammar: see README.md.
#include "runner.h"

int main(int argc, char** argv) {
    return aerolith::testing::run_scenarios(argc, argv, GRAMMAR_FILE);
}
