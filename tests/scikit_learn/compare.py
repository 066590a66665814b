"""compare.py [seed [data set ...]]: compares the quality of models with that of scikit-learn's, on its bundled data sets.

Both sides use their default hyperparameters and the same five folds. Fails if a mean is more than 2 % worse, or if
scikit-learn computes other metrics from our predictions than aerolith.models shows. Connects by the PG* variables.
"""

import random
import sys
import warnings

import numpy as np
import psycopg2
from psycopg2.extras import RealDictCursor, execute_values
from sklearn import cluster, datasets, ensemble, linear_model, metrics, model_selection, preprocessing

FOLDS = 5
TOLERANCE = 0.02
CLASSIFIERS = {"logistic_reg": linear_model.LogisticRegression, "boosted_tree_classifier": ensemble.GradientBoostingClassifier}
REGRESSORS = {"linear_reg": linear_model.LinearRegression, "boosted_tree_regressor": ensemble.GradientBoostingRegressor}
DATA_SETS = {"iris": CLASSIFIERS, "wine": CLASSIFIERS, "breast_cancer": CLASSIFIERS, "digits": CLASSIFIERS,
             "diabetes": REGRESSORS}


def query(statement):
    cursor.execute(statement)
    return cursor.fetchall() if cursor.description else None


def held_out(expression, fold):
    return [row["v"] for row in query(f"SELECT {expression} AS v FROM sample s WHERE fold = {fold} ORDER BY id")]


def train(model_type, columns, fold, options=""):
    """Returns the model's row of aerolith.models."""
    query(f"""CREATE OR REPLACE MODEL m OPTIONS (model_type = '{model_type}', data_split_method = 'custom',
              data_split_col = 'held'{options}) AS SELECT {columns}, fold = {fold} AS held FROM sample""")
    return query("SELECT * FROM aerolith.models WHERE model_name = 'm'")[0]


def check_metrics(shown, model_type, labels, classes, fold):
    predicted = held_out("predict('m', s.*)", fold)
    if model_type in REGRESSORS:
        expected = {name: getattr(metrics, name)(labels, predicted)
                    for name in ("mean_absolute_error", "mean_squared_error", "r2_score")}
    else:
        calls = ", ".join(f"predict_probability('m', {each}, s.*)" for each in classes)
        chances = np.array(held_out(f"ARRAY[{calls}]", fold))
        average = "binary" if len(classes) == 2 else "macro"
        precision, recall, f1, _ = metrics.precision_recall_fscore_support(labels, predicted, average=average)
        expected = {"accuracy": metrics.accuracy_score(labels, predicted), "precision": precision, "recall": recall,
                    "f1_score": f1, "log_loss": metrics.log_loss(labels, chances, eps=1e-15, labels=classes)}
    for name, value in expected.items():
        assert np.isclose(shown[name], value), (model_type, name, shown[name], value)


def compare(name, estimators):
    """Prints a line for each model type, and returns the number of those that are too bad."""
    inputs, labels = getattr(datasets, "load_" + name)(return_X_y=True)
    folds = np.empty(len(labels), int)
    for fold, (_, rows) in enumerate(model_selection.KFold(FOLDS, shuffle=True, random_state=seed).split(inputs)):
        folds[rows] = fold
    features = [f"x{i}" for i in range(inputs.shape[1])]
    classes = sorted(set(labels.tolist())) if estimators is CLASSIFIERS else []
    query(f"""DROP TABLE IF EXISTS sample; CREATE TABLE sample (id int PRIMARY KEY, fold int,
              label {'int' if classes else 'float8'}, {' float8, '.join(features)} float8)""")
    execute_values(cursor, "INSERT INTO sample VALUES %s", [
        (i, int(folds[i]), labels[i].item(), *inputs[i].tolist()) for i in range(len(labels))])
    scores = {}
    for fold in range(FOLDS):
        held = folds == fold
        scaled = preprocessing.StandardScaler().fit(inputs[~held]).transform(inputs)
        for model_type, estimator in estimators.items():
            shown = train(model_type, ", ".join(features + ["label"]), fold)
            check_metrics(shown, model_type, labels[held], classes, fold)
            theirs = estimator().fit(scaled[~held], labels[~held]).score(scaled[held], labels[held])
            metric = "accuracy" if classes else "r2_score"
            scores.setdefault((model_type, metric), []).append((shown[metric], theirs))
        clusters = len(classes) or 3
        shown = train("kmeans", ", ".join(features), fold, f", num_clusters = {clusters}")
        theirs = -cluster.KMeans(clusters, n_init=10).fit(scaled[~held]).score(scaled[held]) / held.sum()
        scores.setdefault(("kmeans", "mean_squared_distance"), []).append((shown["mean_squared_distance"], theirs))
    failures = 0
    for (model_type, metric), pairs in scores.items():
        ours, theirs = np.mean(pairs, axis=0)
        gain = (ours / theirs - 1) * (-1 if model_type == "kmeans" else 1)
        failures += gain < -TOLERANCE
        print(f"{name:14} {model_type:24} {metric:22} {ours:8.4f} {theirs:8.4f} {gain:+7.1%}", flush=True)
    return failures


warnings.simplefilter("ignore")
seed = int(sys.argv[1]) if len(sys.argv) > 1 else random.randrange(1 << 16)
np.random.seed(seed)
print(f"seed {seed}; the columns are AerolithDB, scikit-learn, and by how much AerolithDB is better")
connection = psycopg2.connect("", cursor_factory=RealDictCursor)
connection.autocommit = True
cursor = connection.cursor()
failed = sum(compare(name, DATA_SETS[name]) for name in sys.argv[2:] or DATA_SETS)
print(f"{failed} failed")
sys.exit(1 if failed else 0)
