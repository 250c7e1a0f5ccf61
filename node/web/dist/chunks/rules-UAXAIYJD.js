import{i as r,j as m}from"./chunk-NRTS3LEK.js";import"./chunk-RDVN7VYK.js";import"./chunk-D7ANPZIY.js";import"./chunk-HUVV3AOH.js";export{r as Rules,m as counted};
