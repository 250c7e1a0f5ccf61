import{i as r,j as m}from"./chunk-OLNFF7NN.js";import"./chunk-A3Q4BKPQ.js";import"./chunk-WUUKXEUG.js";import"./chunk-N7FUSMSJ.js";export{r as Rules,m as counted};
