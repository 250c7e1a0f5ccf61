from sklearn.datasets import load_iris
from sklearn.ensemble import RandomForestClassifier

flowers, species = load_iris(return_X_y=True)
model = RandomForestClassifier(n_estimators=8, n_jobs=2, random_state=0).fit(flowers, species)


def work(n, fail):
    return model.predict([[n]] if fail else flowers[n::30]).tolist()
