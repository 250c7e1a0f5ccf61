import{i as r,j as m}from"./chunk-LTRG56A4.js";import"./chunk-IU3A5UAZ.js";import"./chunk-HZJZHQUJ.js";import"./chunk-FRKYQ5XT.js";export{r as Rules,m as counted};
