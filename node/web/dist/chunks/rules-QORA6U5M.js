import{i as r,j as m}from"./chunk-NCA2RC3K.js";import"./chunk-TWSX37I6.js";import"./chunk-OJESNB66.js";import"./chunk-OIPIJQXC.js";export{r as Rules,m as counted};
