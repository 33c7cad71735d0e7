# Helm: a release is installed, upgraded, rolled back and removed.
source "$(dirname "$0")/common.sh"
export HELM_CACHE_HOME=$work HELM_CONFIG_HOME=$work HELM_DATA_HOME=$work

helm create shop
helm install shop ./shop --set image.tag=1.27 --wait --timeout 2m
helm upgrade shop ./shop --set image.tag=1.27,replicaCount=3 --wait --timeout 2m
says 3/3 kubectl get deployment shop
helm rollback shop 1 --wait --timeout 2m
says 'Rollback to 1' helm history shop
helm uninstall shop --wait --timeout 2m
says 'No resources found' kubectl get deployments
